import { describe, expect, test, vi } from "vitest";
import { describeMember } from "../describe-member.js";
import { announcedStatements } from "../exchange.js";
import { introduce } from "../introduction.js";
import type { MemberKey } from "../member-key.js";
import { membersOf } from "../members.js";
import { foundMembership, withStatements } from "../membership.js";
import type { Rights, Statement } from "../statement.js";
import { readStatement, signStatement } from "../statement-bytes.js";
import { codeOf, ServiceNetwork, type ServiceNode } from "../testing/service-network.js";
import { receiveMessage, receiveStatements, sendMessage, sendStatements } from "./conversation.js";
import type { InviteOptions } from "./member-admission.js";
import type { MembershipState } from "./membership-host.js";
import type { NodeReport } from "./node-report.js";

const joined = async (inviter: ServiceNode, node: ServiceNode, options?: InviteOptions): Promise<ServiceNode> => {
  const { token } = await inviter.service.invite(options);
  await node.service.join(token);
  if (options?.reads) node.follows = inviter.origin;
  await node.service.noteJoined(token);
  return node;
};

const shop = (name: string): InviteOptions => ({ name, reads: ["all", name], writes: [name] });

/** Runs enough rounds for each node to exchange statements with every other node. */
const meet = async (...nodes: readonly ServiceNode[]): Promise<void> => {
  for (let round = 0; round < 4; round += 1) for (const node of nodes) await node.service.exchange();
};

const partnersAt = (node: ServiceNode) => node.service.partners([]).members;
const namesAt = (node: ServiceNode): readonly string[] => partnersAt(node).map(({ origin }) => origin);
const partnerAt = (node: ServiceNode, name: string) => partnersAt(node).find(({ origin }) => origin === name);
const stateOf = (node: ServiceNode): MembershipState => node.kept as MembershipState;

/** Creates a cluster with the administrators a and b, the writer c, and two sites that a has invited. */
const chain = async () => {
  const network = new ServiceNetwork();
  const a = network.node("a");
  const b = await joined(a, network.node("b"));
  const c = await joined(a, network.node("c"));
  const one = await joined(a, network.caller("box"), shop("shop-1"));
  const two = await joined(a, network.caller("box"), { name: "shop-2", reads: ["all"] });
  await meet(a, b, c, one, two);
  return { network, a, b, c, one, two };
};

/** Restarts `node` with additional statements that it has signed itself. */
const adding = (node: ServiceNode, ...statements: readonly Statement[]): void => {
  const state = stateOf(node);
  const all = new Map([...state.membership.statements, ...statements.map((one) => [one.id, one] as const)]);
  node.kept = { ...state, membership: { ...state.membership, statements: all } };
  node.start();
};

const rightsOf = (site: ServiceNode): Rights =>
  membersOf(stateOf(site).membership).sites?.get(site.service.key as MemberKey)?.rights.content as Rights;

test("every full node stores a site's rights, whereas a site's member list contains only itself and the full nodes", async () => {
  const { a, b, c, one, two } = await chain();
  for (const node of [a, b, c]) {
    const site = { attribute: "area", reads: ["all", "shop-1"], writes: ["shop-1"], sinceMs: expect.any(Number) };
    expect(partnerAt(node, "shop-1")).toMatchObject({ type: "mutual-pull", automaticRefresh: false, site });
    expect(partnerAt(node, "shop-2")).toMatchObject({ type: "allow-pull", site: { reads: ["all"], writes: [] } });
    expect(node.service.areaAttribute).toBe("area");
  }
  expect(one.origins).toEqual([a.origin, b.origin, c.origin, "shop-1"]);
  expect(partnersAt(one)).toMatchObject([{ origin: a.origin, type: "mutual-pull", automaticRefresh: true }]);
  expect(partnersAt(two)).toMatchObject([{ origin: a.origin, type: "pull" }]);
});

test("a site connects to other full nodes if its hub responds but replication is stalled", async () => {
  const { a, b, c, one } = await chain();
  one.avoidedHubs.add(a.origin);
  await meet(one);
  const [, second] = namesAt(one);
  expect(namesAt(one)).toEqual([a.origin, second]);
  const third = second === b.origin ? c.origin : b.origin;
  one.avoidedHubs.add(second as string);
  await meet(one);
  expect(namesAt(one)).toEqual([a.origin, third]);
  one.avoidedHubs.add(third);
  expect(namesAt(one)).toHaveLength(3);
  one.avoidedHubs.clear();
  expect(namesAt(one)).toEqual([a.origin]);
});

test("a site keeps its current hub, and also connects to a second full node while the hub is unresponsive", async () => {
  const { network, a, b, c, one } = await chain();
  network.nodes.delete(a.origin);
  one.start();
  expect(namesAt(one)).toEqual([a.origin]);
  await meet(one);
  const [, other = ""] = namesAt(one);
  expect(namesAt(one).toSorted()).toEqual([a.origin, other]);
  expect([b.origin, c.origin]).toContain(other);
  network.nodes.set(a.origin, a);
  await meet(one);
  expect(namesAt(one)).toEqual([a.origin]);
  one.follows = other;
  await meet(one);
  expect(namesAt(one)).toEqual([other]);
  await (network.nodes.get(other) as ServiceNode).moveTo("repl://moved:1");
  await meet(one);
  expect(namesAt(one)).toEqual(["repl://moved:1"]);
});

test.each<[InviteOptions, RegExp]>([
  [{ writes: ["x"] }, /No readable areas/],
  [{ attribute: "shop" }, /No readable areas/],
  [{ reads: [] }, /at least one area/],
  [{ reads: [""] }, /Invalid area ""/],
  [{ reads: ["ä".repeat(65)] }, /Invalid area/],
  [{ reads: "all" as never }, /must be a list of areas/],
  [{ reads: Array.from({ length: 101 }, (_, at) => `${at}`) }, /at most 100/],
  [{ reads: ["x"], writes: ["y"] }, /Add "y" to its readable areas/],
  [{ reads: ["x"], role: "administrator" }, /cannot have the role "administrator"/],
  [{ reads: ["x"], writes: ["x"], role: "reader" }, /cannot have the role "reader"/],
])("an invitation with %j is rejected and does not create a cluster", async (options, message) => {
  const a = new ServiceNetwork().node("a");
  const code = await codeOf(a.service.invite(options));
  expect(code).toMatch(/^areas_invalid/);
  expect(code).toMatch(message);
  expect(a.kept).toBeUndefined();
});

test("the largest possible site rights fit in a statement", async () => {
  const network = new ServiceNetwork();
  const reads = Array.from({ length: 100 }, (_, at) => `${at}`.padEnd(128, "-"));
  const site = await joined(network.node("a"), network.caller("box"), { reads, writes: reads });
  expect(site.service.site?.writes).toEqual(reads);
});

describe("setAreas", () => {
  test("sends the new areas to all full nodes and the site, and records the previously writable areas", async () => {
    const { a, b, c, one } = await chain();
    await b.service.setAreas("shop-1", { reads: ["all", "east"], writes: ["east"] });
    await meet(a, b, c, one);
    const site = { reads: ["all", "east"], writes: ["east"], was: ["east", "shop-1"] };
    for (const node of [a, b, c]) expect(partnerAt(node, "shop-1")).toMatchObject({ site });
    expect(rightsOf(one).writes).toEqual(["east"]);
  });

  test("lets full nodes pull from a site that no longer writes", async () => {
    const { a, one } = await chain();
    await a.service.setAreas("shop-1", { reads: ["all"], writes: [] });
    await meet(a, one);
    expect(partnerAt(a, "shop-1")).toMatchObject({ type: "mutual-pull", site: { writes: [], was: ["shop-1"] } });
    expect(partnersAt(one)).toMatchObject([{ type: "mutual-pull" }]);
  });

  test("keeps the readable and the writable areas if they are omitted", async () => {
    const { a } = await chain();
    await a.service.setAreas("shop-1", { reads: ["all", "east", "shop-1"] });
    expect(partnerAt(a, "shop-1")?.site).toMatchObject({ reads: ["all", "east", "shop-1"], writes: ["shop-1"] });
    await a.service.setAreas("shop-1", { writes: ["east"] });
    expect(partnerAt(a, "shop-1")?.site).toMatchObject({ reads: ["all", "east", "shop-1"], writes: ["east"] });
    await expect(a.service.setAreas("shop-1", { reads: ["all"] })).rejects.toMatchObject({ code: "areas_invalid" });
  });

  test("keeps `gives` if the option is omitted, and does not record those areas as previously writable", async () => {
    const { a } = await chain();
    await a.service.setAreas("shop-1", { reads: ["shop-1"], writes: ["shop-1"], gives: ["shop-*"] });
    await a.service.setAreas("shop-1", { reads: ["east"], writes: ["east"], gives: undefined });
    expect(partnerAt(a, "shop-1")?.site).toMatchObject({ gives: ["shop-*"], was: ["east", "shop-1"] });
    await a.service.setAreas("shop-1", { reads: ["east"], writes: ["east"], gives: [] });
    expect(partnerAt(a, "shop-1")?.site?.gives).toEqual([]);
  });

  test("fails to set areas for a full node, or if there are no areas or too many", async () => {
    const { a, b } = await chain();
    const many = Array.from({ length: 99 }, (_, index) => `area-${index}`);
    for (const [name, areas] of [
      [b.origin as string, { reads: ["all"] }],
      ["shop-1", { reads: [], writes: [] }],
      ["shop-1", { reads: ["all"], writes: ["all"], gives: many }],
      ["shop-1", { gives: ["x".repeat(255)] }],
    ] as const)
      await expect(a.service.setAreas(name, areas)).rejects.toMatchObject({ code: "areas_invalid" });
  });
});

test("a removed site pulls from its new inviter, even if an exchange under its old key fails during the join", async () => {
  const { network, a, b, one } = await chain();
  await b.service.remove("shop-1");
  await meet(a, b, one);
  // Delay the connections that the next rounds open until the join has finished.
  let release = (): void => undefined;
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  let holding = 0;
  network.delay = () => {
    holding += 1;
    return held;
  };
  const exchanges = Promise.all([1, 2, 3].map(() => one.service.exchange()));
  await vi.waitFor(() => expect(holding).toBeGreaterThan(0));
  network.delay = async () => undefined;
  await one.service.join((await b.service.invite(shop("shop-1"))).token);
  release();
  await exchanges;
  expect(namesAt(one)).toContain(b.origin);
});

test("a site that is re-invited under the same name retains its permission history", async () => {
  const { network, a } = await chain();
  const sinceMs = partnerAt(a, "shop-1")?.site?.sinceMs;
  await a.service.remove("shop-1");
  await joined(a, network.caller("box"), { name: "shop-1", reads: ["kiosk"], writes: ["kiosk"] });
  expect(partnerAt(a, "shop-1")?.site).toMatchObject({ writes: ["kiosk"], was: ["kiosk", "shop-1"], sinceMs });
});

test("an invitation can include `gives` only if it is for a site", async () => {
  const { network, a } = await chain();
  await expect(a.service.invite({ name: "shop-3", gives: ["shop-*"] })).rejects.toMatchObject({
    code: "areas_invalid",
  });
  const { token } = await a.service.invite({ ...shop("shop-3"), gives: ["shop-*"] });
  await network.caller("box").service.join(token);
  expect(partnerAt(a, "shop-3")?.site?.gives).toEqual(["shop-*"]);
});

test("all sites in a cluster use the same area attribute", async () => {
  const network = new ServiceNetwork();
  const a = network.node("a");
  const b = await joined(a, network.node("b"));
  const late = await b.service.invite(shop("late"));
  const first = await a.service.invite({ ...shop("first"), attribute: "shop" });
  expect(a.service.areaAttribute).toBe("shop");
  await network.caller("box").service.join(first.token);
  await meet(a, b);
  expect(await codeOf(network.caller("box").service.join(late.token))).toMatch(/area attribute "shop", not "area"/);
  expect(await codeOf(b.service.invite({ ...shop("x"), attribute: "area" }))).toMatch(/^areas_invalid/);
  expect((await joined(b, network.caller("box"), shop("next"))).service.site?.attribute).toBe("shop");
});

test("a token is valid for either a site or a full node, and cannot change an existing member's type", async () => {
  const { network, a, one } = await chain();
  expect(await codeOf(joined(a, network.node("d"), shop("d")))).toMatch(/^join_refused: This token is for a site/);
  expect(await codeOf(joined(a, one))).toMatch(/^join_refused: This node is a site/);
  expect(await codeOf(joined(a, one, shop("shop-9")))).toMatch(/^already_member/);
  const laptop = await joined(a, network.caller("laptop"), { name: "laptop" });
  expect(await codeOf(joined(a, laptop, shop("laptop")))).toMatch(/^already_member/);
  const copy = network.caller("copy");
  copy.certificate = one.certificate;
  expect(await codeOf(joined(a, copy))).toMatch(/has the certificate of the site shop-1/);
  expect(await codeOf(a.service.promote("shop-1"))).toMatch(/^not_administrator/);
  expect(await codeOf(one.service.recover())).toMatch(/^recovery_refused: A site cannot be/);
  expect(await codeOf(a.service.rename("shop-1", "repl://x:1"))).toMatch(/^rename_refused: shop-1 is a site/);
});

test("sites created from the same disk image each get their own certificate", async () => {
  const { network, a, one } = await chain();
  const twin = network.caller("box");
  twin.certificate = one.certificate;
  await joined(a, twin, shop("twin"));
  expect(twin.certificate).not.toEqual(one.certificate);
  for (const site of [one, twin]) expect(partnerAt(a, site.origin)?.certificates).toEqual([site.certificate]);
});

describe("removing the administrator that admitted a site", () => {
  test.each(["b", "a"] as const)("sites remain members when their inviter is removed by %s", async (remover) => {
    const nodes = await chain();
    const { a, b, c, one } = nodes;
    const before = partnerAt(c, "shop-1");
    await nodes[remover].service.remove(a.origin);
    await meet(b, c, one);
    for (const node of [b, c]) expect(partnerAt(node, "shop-1")).toEqual(before);
    expect(namesAt(one)).toEqual([expect.stringMatching(/^repl:\/\/[bc]:/)]);
  });

  test("a site admitted by an already removed administrator needs approval, and is still a site afterwards", async () => {
    const { network, a, b } = await chain();
    network.nodes.delete(a.origin);
    await b.service.remove(a.origin);
    const others = [...network.nodes];
    network.nodes.clear();
    network.nodes.set(a.origin, a);
    const late = await joined(a, network.caller("box"), shop("late"));
    network.nodes.delete(a.origin);
    for (const [origin, node] of others) network.nodes.set(origin, node);
    await meet(late, b);
    expect([b.service.waiting, partnerAt(b, "late")]).toEqual([["late"], undefined]);
    await b.service.approve("late");
    expect(partnerAt(b, "late")?.site).toMatchObject({ reads: ["all", "late"], writes: ["late"] });
  });
});

test("a node that lists a site as a member also has the site's rights on record, for any subset of the statements", async () => {
  const { network, a, b, c, one, two } = await chain();
  const all = new Map<string, Statement>();
  const note = (): void => {
    for (const statement of stateOf(b).membership.statements.values()) all.set(statement.id, statement);
  };
  note();
  await b.service.remove("shop-2");
  await b.service.remove(a.origin);
  await meet(b, c, one);
  note();
  const keys = [one.service.key, two.service.key];
  let knownCount = 0;
  for (let draw = 0; draw < 300; draw += 1) {
    let membership = foundMembership(stateOf(b).membership.founder);
    for (let batch = 0; batch < 3; batch += 1) {
      const chosen = network.chance.bytes(all.size);
      membership = withStatements(
        membership,
        [...all.values()].filter((_, at) => (chosen[at] as number) < 100),
      );
      const known = membersOf(membership).members.filter(({ key }) => keys.includes(key));
      expect(known.filter(({ site }) => site === undefined)).toEqual([]);
      knownCount += known.length;
    }
  }
  expect(knownCount).toBeGreaterThan(100);
});

describe("a malicious site", () => {
  test("a site cannot grant itself rights, or claim an origin in its profile", async () => {
    const { network, a, b, one } = await chain();
    const { secret } = stateOf(one);
    const before = partnersAt(a);
    const author = secret.key;
    const subject = secret.key;
    adding(
      one,
      signStatement(secret, { ...rightsOf(one), author, serial: network.nowMs + 1, reads: ["shop-2"] }),
      signStatement(secret, { kind: "admission", author, subject, role: "administrator", joinedAtMs: 1 }),
    );
    one.origin = "repl://elsewhere:1";
    await meet(one, a, b);
    expect(partnersAt(a)).toEqual(before);
    one.origin = b.origin;
    await meet(one, a, b);
    expect(partnersAt(a)).toEqual(before);
  });

  test("a site cannot claim a full node's certificate, or gain access through a section in server.toml", async () => {
    const { network, a, one } = await chain();
    const later = await joined(a, network.node("later"));
    const ofTable = network.chance.bytes(12);
    const { membership, secret } = stateOf(one);
    const whereabouts = { origin: "shop-1", certificates: [one.certificate, later.certificate, ofTable] };
    const profile = describeMember(membership, secret, whereabouts, network.nowMs) as Statement;
    a.kept = { ...stateOf(a), membership: withStatements(stateOf(a).membership, [profile]) };
    a.start();
    expect(partnerAt(a, later.origin)?.certificates).toEqual([later.certificate]);
    const table = { origin: "repl://table:1", type: "mutual-pull" } as const;
    const beside = a.service.partners([{ ...table, certificates: [ofTable] }]);
    expect([...beside.tables]).toEqual([]);
    expect(beside.members.find(({ site }) => site)?.certificates).toEqual([one.certificate]);
    const named = a.service.partners([{ ...table, origin: "shop-1", certificates: [network.chance.bytes(12)] }]);
    expect(named.tables.get("shop-1")).not.toContainEqual(one.certificate);
  });

  test("a site's reports about other nodes are ignored", async () => {
    const { network, a, b, one } = await chain();
    const forged = [one, b].map((node) => ({
      ...(a.service.members.find(({ key }) => key === node.service.key)?.report as NodeReport),
      atMs: network.nowMs + 1_000,
      version: "forged",
      recognized: [one.service.key, nodeKey(a, "repl://c:1")] as MemberKey[],
    }));
    await converse(one, a, forged);
    const versions = a.service.members.flatMap(({ origin, report }) => (report?.version === "forged" ? [origin] : []));
    expect([versions, a.service.recoveries]).toEqual([["shop-1"], []]);
  });
});

const nodeKey = (at: ServiceNode, origin: string) => at.service.members.find((one) => one.origin === origin)?.key;

/** Connects `from` to `to` as if `from` had no statements yet, and returns everything that it receives. */
const converse = async (from: ServiceNode, to: ServiceNode, reports: readonly NodeReport[]) => {
  const { membership, secret } = stateOf(from);
  const { statements: credentials, key } = introduce(membership, secret.key);
  const announced = announcedStatements(foundMembership(key));
  const meeting = from.network.connect(from, to.origin);
  await sendMessage(meeting, { kind: "meet", key, credentials, announced });
  expect(await receiveMessage(meeting)).toMatchObject({ kind: "member" });
  const statements = (await receiveStatements(meeting)).map((bytes) => readStatement(bytes).content);
  await sendStatements(meeting, []);
  await sendMessage(meeting, { kind: "reports", reports });
  return [statements, await receiveMessage(meeting)];
};
