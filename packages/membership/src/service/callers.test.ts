import { expect, test } from "vitest";
import { codeOf, expectEachOther, ServiceNetwork, type ServiceNode } from "../testing/service-network.js";

const joined = async (inviter: ServiceNode, node: ServiceNode, name?: string): Promise<ServiceNode> => {
  await node.service.join((await inviter.service.invite({ name })).token);
  return node;
};

/** Runs enough rounds for each node to exchange statements with every other node. */
const meet = async (...nodes: readonly ServiceNode[]): Promise<void> => {
  for (let round = 0; round < 8; round += 1) for (const node of nodes) await node.service.exchange();
};

const typesAt = (node: ServiceNode): Readonly<Record<string, string>> =>
  Object.fromEntries(node.service.partners([]).members.map(({ origin, type }) => [origin, type]));

test("outbound-only nodes get unique names, and replicate in both directions with two nodes", async () => {
  const network = new ServiceNetwork();
  const hubs = ["a", "b", "c"].map((name) => network.node(name));
  const [a, b, c] = hubs as [ServiceNode, ServiceNode, ServiceNode];
  await joined(a, b);
  await joined(a, c);
  const callers = [
    await joined(a, network.caller("till"), "till-1"),
    await joined(b, network.caller("till")),
    await joined(b, network.caller("till")),
    await joined(a, network.caller("laptop")),
  ];
  await meet(...hubs, ...callers);
  expectEachOther([...hubs, ...callers]);
  const names = callers.map(({ origin }) => origin);
  expect(names).toEqual([
    "till-1",
    ...[1, 2].map(() => expect.stringMatching(/^till-[0-9a-f]{6}$/)),
    expect.stringMatching(/^laptop-[0-9a-f]{6}$/),
  ]);
  expect(new Set(names).size).toBe(4);
  for (const caller of callers) {
    caller.start();
    await meet(caller);
    expect(caller.service.role).toBe("writer");
    expect(Object.values(typesAt(caller))).toEqual(["mutual-pull", "mutual-pull"]);
    // The outbound-only node replaces a partner that goes down, and returns to that partner when it comes back.
    const [gone = ""] = Object.keys(typesAt(caller));
    const before = typesAt(caller);
    const node = network.nodes.get(gone) as ServiceNode;
    network.nodes.delete(gone);
    await meet(caller);
    expect(Object.keys(typesAt(caller))).toHaveLength(2);
    expect(typesAt(caller)).not.toHaveProperty([gone]);
    network.nodes.set(gone, node);
    await meet(caller);
    expect(typesAt(caller)).toEqual(before);
  }
  for (const hub of hubs)
    expect(typesAt(hub)).toMatchObject(Object.fromEntries(names.map((one) => [one, "mutual-pull"])));
});

test("an outbound-only node cannot invite other nodes or be an administrator", async () => {
  const network = new ServiceNetwork();
  const a = network.node("a");
  const caller = await joined(a, network.caller("laptop"), "laptop");
  expect(await codeOf(caller.service.invite())).toMatch(/^not_administrator: This node is outbound-only/);
  expect(await codeOf(a.service.promote("laptop"))).toMatch(/^not_administrator: laptop is outbound-only/);
  expect(await codeOf(network.caller("alone").service.invite())).toMatch(/^not_administrator/);
  expect(await codeOf(a.service.rename("laptop", "repl://b:1"))).toMatch(/^rename_refused: laptop is outbound-only/);
  const reader = network.caller("screen");
  await reader.service.join((await a.service.invite({ role: "reader" })).token);
  expect(reader.service.role).toBe("reader");
  await meet(a, caller, reader);
  expect(typesAt(a)).toMatchObject({ laptop: "mutual-pull", [reader.origin]: "allow-pull" });
});

test("an outbound-only node cannot take another member's name until that member is removed", async () => {
  const network = new ServiceNetwork();
  const a = network.node("a");
  const first = await joined(a, network.caller("laptop"), "laptop");
  expect(await codeOf(joined(a, network.caller("new"), "laptop"))).toMatch(
    /^join_refused: The name laptop belongs to another member/,
  );
  await a.service.remove("laptop");
  const second = await joined(a, network.caller("new"), "laptop");
  await meet(a, second, first);
  expectEachOther([a, second]);
  expect(first.service.isMember).toBe(false);
});

test("an outbound-only node that retries a join after a lost response is admitted only once", async () => {
  const network = new ServiceNetwork();
  const a = network.node("a");
  const { token } = await a.service.invite();
  const caller = network.caller("laptop");
  await caller.service.join(token);
  caller.kept = undefined;
  caller.origin = "laptop";
  await caller.start().join(token);
  await meet(a, caller);
  expectEachOther([a, caller]);
});

test("detects two machines that run from clones of the same disk, and lets one rejoin under a new name", async () => {
  const network = new ServiceNetwork();
  const a = network.node("a");
  const till = await joined(a, network.caller("till"), "till");
  const restart = async (): Promise<void> => {
    till.start();
    network.nowMs += 5_000;
    await till.service.exchange();
  };
  for (let count = 0; count < 5; count += 1) await restart();
  expect([till.service.isCopied, a.service.copiedCallers]).toEqual([false, []]);

  const copy = network.caller("till");
  [copy.kept, copy.certificate] = [till.kept, till.certificate];
  copy.start();
  await meet(copy, till);
  expect([till, copy].map(({ service }) => service.isCopied)).toEqual([true, true]);
  expect(a.service.copiedCallers).toEqual(["till"]);
  expect(typesAt(a)).toEqual({ till: "allow-pull" });

  await joined(a, copy);
  expect(copy.origin).toMatch(/^till-[0-9a-f]{6}$/);
  network.nowMs += 60_000;
  await meet(a, copy, till);
  expectEachOther([a, copy, till]);
  expect([till, copy].map(({ service }) => service.isCopied)).toEqual([false, false]);
  expect(typesAt(a)).toEqual({ till: "mutual-pull", [copy.origin]: "mutual-pull" });
});
