import type { DomainUuid } from "@concordat/crdt";
import { expect, test, vi } from "vitest";
import { announcedStatements } from "../exchange.js";
import { hubsOf } from "../hub-order.js";
import { introduce } from "../introduction.js";
import type { MemberKey } from "../member-key.js";
import { withOfflineSites } from "../testing/offline-sites.js";
import { ServiceNetwork, type ServiceNode } from "../testing/service-network.js";
import { receiveMessage, sendMessage } from "./conversation.js";
import { UNSPREAD_SITES_MAX } from "./exchange-with-member.js";
import type { MembershipState } from "./membership-host.js";
import { ROUNDS_PER_VISIT } from "./site-rounds.js";

/**
 * `BEFORE_VISIT` is shorter than the minimum number of rounds between visits to other hubs, and `PAST_VISIT` is longer
 * than the maximum.
 */
const BEFORE_VISIT = ROUNDS_PER_VISIT / 2 - 5;
const PAST_VISIT = 1.5 * ROUNDS_PER_VISIT + 1;

const joinSite = async (hub: ServiceNode, name: string): Promise<ServiceNode> => {
  const site = hub.network.caller(name);
  const { token } = await hub.service.invite({ name, reads: ["all", name], writes: [name] });
  await site.service.join(token);
  site.follows = hub.origin;
  await site.service.noteJoined(token);
  await site.service.exchange();
  return site;
};

/** Creates two hubs that are in sync, and a site that replicates from the first hub. */
const chain = async (offlineSites = 0) => {
  const network = new ServiceNetwork();
  const [a, b] = [network.node("a"), network.node("b")];
  await b.service.join((await a.service.invite()).token);
  withOfflineSites(a, offlineSites);
  a.links = [{ origin: b.origin, state: "in-sync", lagSeconds: 0 }];
  b.links = [{ origin: a.origin, state: "in-sync", lagSeconds: 0 }];
  const site = await joinSite(a, "shop");
  await a.service.exchange();
  return { network, a, b, site };
};

/** Passes the hub's digest to the site, as their link does when it connects and whenever the digest changes. */
const tell = (site: ServiceNode, hub: ServiceNode): void =>
  site.service.hearDigest(hub.origin, hub.service.digestFor(site.origin));

/** Runs rounds at a site, and returns the origins that it has connected to. */
const rounds = async (site: ServiceNode, count: number): Promise<readonly string[]> => {
  site.dialled.length = 0;
  for (let round = 0; round < count; round += 1) await site.service.exchange();
  return [...site.dialled];
};

test("a site starts no membership exchange while its digest matches the hub's, even if other sites join and leave", async () => {
  const { a, site } = await chain();
  await joinSite(a, "other");
  await a.service.remove("other");
  tell(site, a);
  expect(await rounds(site, BEFORE_VISIT)).toEqual([]);
});

test("a site contacts its hub in every round if the hub sends no digest or the link is down", async () => {
  const { a, site } = await chain();
  const meetings = async (): Promise<number> => (await rounds(site, 3)).filter((one) => one === a.origin).length;
  expect(await meetings()).toBe(3);
  tell(site, a);
  site.isLinked = false;
  expect(await meetings()).toBe(3);
  site.isLinked = true;
  site.service.hearDigest(a.origin, undefined);
  expect(await meetings()).toBe(3);
});

test.each<[string, (hub: ServiceNode) => Promise<unknown>]>([
  ["its areas change", (hub) => hub.service.setAreas("shop", { reads: ["all"], writes: [] })],
  ["a full node is removed", (hub) => hub.service.remove("repl://b:1")],
  ["the hub restarts", async (hub) => hub.start()],
])("an idle site contacts its hub once when %s", async (_, change) => {
  const { a, site } = await chain();
  await change(a);
  tell(site, a);
  expect((await rounds(site, 5)).filter((one) => one === a.origin)).toHaveLength(1);
  expect(site.origins).toEqual(a.origins);
  expect(site.service.site).toEqual(a.service.member("shop").site);
  tell(site, a);
  expect(await rounds(site, 5)).toEqual([]);
});

test("a hub pulls from a site whose last report was sent before the site's initial sync", async () => {
  const { a, site } = await chain();
  a.domainUuid = "11111111-1111-4111-8111-111111111111" as DomainUuid;
  site.domainUuid = "22222222-2222-4222-8222-222222222222" as DomainUuid;
  await site.service.exchange();
  expect(a.service.partners([]).members).toContainEqual(
    expect.objectContaining({ origin: "shop", type: "mutual-pull" }),
  );
});

test("a digest that never matches triggers only one exchange", async () => {
  const { a, site } = await chain();
  site.service.hearDigest(a.origin, Uint8Array.of(1));
  expect((await rounds(site, 5)).filter((one) => one === a.origin)).toHaveLength(1);
});

test("an idle site learns of its hub's removal from another full node, even if the hub is unaware of it", async () => {
  const { network, a, b, site } = await chain();
  tell(site, a);
  network.nodes.delete(a.origin);
  await b.service.remove(a.origin);
  network.nodes.set(a.origin, a);
  await rounds(site, PAST_VISIT);
  expect(site.origins).toEqual([b.origin, "shop"]);
});

test("two sites that run from clones of the same disk are detected even if both are idle", async () => {
  const { network, a, site } = await chain();
  network.nowMs += 3_600_000;
  const copy = network.caller("shop");
  [copy.kept, copy.certificate, copy.follows] = [site.kept, site.certificate, site.follows];
  copy.start();
  for (const machine of [copy, site, copy, site]) {
    tell(machine, a);
    await machine.service.exchange();
  }
  expect([site.service.isCopied, copy.service.isCopied]).toEqual([true, true]);
});

test("a hub announces no new statements to a site that is up to date", async () => {
  const { network, a, site } = await chain(20);
  const { membership, secret } = site.kept as MembershipState;
  const { statements: credentials, ...introduction } = introduce(membership, secret.key);
  const meeting = network.connect(site, a.origin);
  await sendMessage(meeting, { kind: "meet", credentials, ...introduction });
  expect(await receiveMessage(meeting)).toMatchObject({ announced: announcedStatements(membership) });
  await meeting.close();
});

test("preferred hubs are distributed roughly evenly across the full nodes", async () => {
  const { a } = await chain(600);
  await a.network.node("c").service.join((await a.service.invite()).token);
  const { members, sites } = a.service;
  const firsts = sites.map(({ key }) => hubsOf(members, key)[0]?.origin);
  for (const hub of ["repl://a:1", "repl://b:1", "repl://c:1"])
    expect(firsts.filter((origin) => origin === hub).length).toBeGreaterThan(160);
});

/** Adds sites to the cluster through `a` until one of them has `b` as its preferred hub. */
const siteThatPrefers = async (b: ServiceNode, a: ServiceNode): Promise<ServiceNode> => {
  for (let count = 0; ; count += 1) {
    const site = await joinSite(a, `joined-${count}`);
    await a.service.exchange();
    if (hubsOf(a.service.members, site.service.key as MemberKey)[0]?.origin === b.origin) return site;
  }
};

test.each([
  { sites: 0, state: "in-sync", moves: false },
  { sites: UNSPREAD_SITES_MAX, state: "unreachable", moves: false },
  { sites: UNSPREAD_SITES_MAX, state: "in-sync", moves: true },
])("a site moves to its preferred hub only if the fleet is large and that hub is up to date (%o)", async (given) => {
  const { a, b } = await chain(given.sites);
  b.links = [{ origin: a.origin, state: given.state, lagSeconds: 0 }];
  const site = await siteThatPrefers(b, a);
  tell(site, a);
  await rounds(site, 3 * PAST_VISIT);
  const hub = given.moves ? b : a;
  expect(site.follows).toBe(hub.origin);
  expect(site.service.spreadMs).toBe(given.sites === 0 ? 0 : 5_000);
  expect(site.applied).toMatchObject([{ origin: hub.origin }]);
});

test("a site moves to its preferred hub only after that hub has built its area feed", async () => {
  const { a, b } = await chain(UNSPREAD_SITES_MAX);
  b.lacksAreaFeed = true;
  const site = await siteThatPrefers(b, a);
  tell(site, a);
  await rounds(site, 2 * PAST_VISIT);
  expect(site.follows).toBe(a.origin);
  b.lacksAreaFeed = false;
  await rounds(site, 2 * PAST_VISIT);
  expect(site.follows).toBe(b.origin);
});

test("a hub responds to a site without scanning the statements about other sites", async () => {
  const { a, site } = await chain(UNSPREAD_SITES_MAX);
  await site.service.exchange();
  const { statements } = (a.kept as MembershipState).membership;
  const [walks, answers] = [vi.spyOn(statements, "values"), vi.spyOn(a.service, "accept")];
  await site.service.exchange();
  expect(answers).toHaveBeenCalled();
  expect(walks).not.toHaveBeenCalled();
});

test("a site that avoids its frozen hub links to another hub without waiting for the frozen one", async () => {
  const { network, a, b, site } = await chain();
  const connect = network.connect.bind(network);
  let thaw = (): void => undefined;
  const frozen = new Promise<undefined>((resolve) => {
    thaw = () => resolve(undefined);
  });
  network.connect = (from, origin) => ({
    ...connect(from, origin),
    ...(origin === a.origin && { receive: () => frozen }),
  });
  site.avoidedHubs.add(a.origin);
  site.applied = [];
  const round = site.start().exchange();
  await vi.waitFor(() => expect(site.applied).toMatchObject([{ origin: a.origin }, { origin: b.origin }]));
  thaw();
  await round;
});
