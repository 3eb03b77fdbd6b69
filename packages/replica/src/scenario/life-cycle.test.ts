import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { REMOVE } from "../api/removal.js";
import {
  closeAll,
  expectConverged,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

/** Two replicas in one domain that pull only on request. */
let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  [a, b] = (await topology(["a", "b"])) as [TestNode, TestNode];
});

afterEach(async () => {
  await expectConverged([a, b]);
  await closeAll([a, b]);
});

const both = async (): Promise<void> => {
  await pullOnce(a, b);
  await pullOnce(b, a);
};

const shown = async ({ replica }: TestNode, uuid: Uuid): Promise<unknown> => (await replica.get(uuid))?.attributes;

const expectShown = async (uuid: Uuid, attributes: unknown): Promise<void> => {
  for (const node of [a, b]) expect(await shown(node, uuid), node.name).toEqual(attributes);
};

const expectDeleted = async (uuid: Uuid): Promise<void> => {
  for (const { name, replica } of [a, b]) expect((await replica.lookup(uuid)).kind, name).toBe("tombstone");
};

describe("replication in one direction", () => {
  test("a replicated entry is byte-for-byte identical to the original", async () => {
    const uuid = await a.replica.create({ title: "one", tags: ["x", "y"], settings: { colour: "red" }, hits: 3 });
    await pullOnce(b, a);
    await expectShown(uuid, { title: "one", tags: ["x", "y"], settings: { colour: "red" }, hits: 3 });
  });

  test("a creation, an update and a deletion each arrive with the next pull", async () => {
    const uuid = await a.replica.create({ title: "one" });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { title: "two", note: "new" });
    await pullOnce(b, a);
    await expectShown(uuid, { title: "two", note: "new" });
    await a.replica.delete(uuid);
    await pullOnce(b, a);
    await expectDeleted(uuid);
  });

  test("an entry that was created and deleted between two pulls arrives as deleted", async () => {
    const uuid = await a.replica.create({ title: "short-lived" });
    await a.replica.delete(uuid);
    await pullOnce(b, a);
    await expectDeleted(uuid);
  });

  test("a pull changes nothing when there is nothing new", async () => {
    await a.replica.create({ title: "one" });
    await pullOnce(b, a);
    const before = b.replica.ruv();
    expect(await pullOnce(b, a)).toEqual({ kind: "up-to-date" });
    expect(b.replica.ruv()).toBe(before);
  });
});

describe("replication in both directions", () => {
  test("both nodes end up with all entries", async () => {
    const [mine, theirs] = [await a.replica.create({ title: "a" }), await b.replica.create({ title: "b" })];
    await both();
    await expectShown(mine, { title: "a" });
    await expectShown(theirs, { title: "b" });
  });

  test("concurrent writes to different attributes of one entry are both kept", async () => {
    const uuid = await a.replica.create({ title: "shared" });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { left: 1 });
    await b.replica.modify(uuid, { right: 2 });
    await both();
    await expectShown(uuid, { title: "shared", left: 1, right: 2 });
  });

  test("the later of two concurrent writes to one attribute wins", async () => {
    const uuid = await a.replica.create({ title: "shared" });
    await pullOnce(b, a);
    b.clock.micros += 1_000;
    await b.replica.modify(uuid, { title: "later" });
    await a.replica.modify(uuid, { title: "earlier" });
    await both();
    await expectShown(uuid, { title: "later" });
  });

  test("an entry can be created on A, updated on B and A, and deleted on B", async () => {
    const uuid = await a.replica.create({ title: "one" });
    await pullOnce(b, a);
    await b.replica.modify(uuid, { title: "two" });
    await pullOnce(a, b);
    await a.replica.modify(uuid, { title: "three" });
    await pullOnce(b, a);
    await expectShown(uuid, { title: "three" });
    await b.replica.delete(uuid);
    await pullOnce(a, b);
    await expectDeleted(uuid);
  });

  test("an entry that both nodes delete ends up as one tombstone", async () => {
    const uuid = await a.replica.create({ title: "one" });
    await pullOnce(b, a);
    await a.replica.delete(uuid);
    await b.replica.delete(uuid);
    await both();
    await expectDeleted(uuid);
    expect(await a.replica.lookup(uuid)).toEqual(await b.replica.lookup(uuid));
  });

  test("a node with a slow clock can overwrite a value that it has read", async () => {
    b.clock.micros -= 60_000_000;
    const uuid = await a.replica.create({ title: "fast" });
    await pullOnce(b, a);
    await b.replica.modify(uuid, { title: "slow" });
    await both();
    await expectShown(uuid, { title: "slow" });
  });
});

describe("a removed attribute", () => {
  test("the removal of an attribute replicates", async () => {
    const uuid = await a.replica.create({ title: "kept", note: "goes" });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { note: REMOVE });
    await pullOnce(b, a);
    await expectShown(uuid, { title: "kept" });
  });

  test("a removed attribute can be written again by a node that has seen the removal", async () => {
    const uuid = await a.replica.create({ title: "kept", note: "goes" });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { note: REMOVE });
    await pullOnce(b, a);
    await b.replica.modify(uuid, { note: "back" });
    await both();
    await expectShown(uuid, { title: "kept", note: "back" });
  });

  test("when a removal and a write are concurrent, the later operation wins", async () => {
    const uuid = await a.replica.create({ note: "first" });
    await pullOnce(b, a);
    await b.replica.modify(uuid, { note: "second" });
    a.clock.micros += 1_000;
    await a.replica.modify(uuid, { note: REMOVE });
    await both();
    await expectShown(uuid, {});
  });
});

describe("a set of login sessions", () => {
  const session = (id: string, issuedBy: string) => ({ [id]: { issuedBy } });

  test("sessions that two nodes add to one account concurrently are both kept", async () => {
    const uuid = await a.replica.create({ name: "ada" });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { settings: { set: session("s1", "a") } });
    await b.replica.modify(uuid, { settings: { set: session("s2", "b") } });
    await both();
    await expectShown(uuid, { name: "ada", settings: { ...session("s1", "a"), ...session("s2", "b") } });
  });

  test("sessions can be revoked individually while another node adds new ones", async () => {
    const uuid = await a.replica.create({ name: "ada", settings: session("s1", "a") });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { settings: { remove: ["s1"] } });
    await b.replica.modify(uuid, { settings: { set: session("s2", "b") } });
    await both();
    await expectShown(uuid, { name: "ada", settings: session("s2", "b") });
  });

  test("a set contains an element that A removes and B adds again later", async () => {
    const uuid = await a.replica.create({ tags: ["s1"] });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { tags: { remove: ["s1"] } });
    b.clock.micros += 1_000;
    await b.replica.modify(uuid, { tags: { remove: ["s1"] } });
    await b.replica.modify(uuid, { tags: { add: ["s1"] } });
    await both();
    await expectShown(uuid, { tags: ["s1"] });
  });

  test("a counter sums the increments from all nodes", async () => {
    const uuid = await a.replica.create({ hits: 10 });
    await pullOnce(b, a);
    await a.replica.modify(uuid, { hits: { increment: 5 } });
    await b.replica.modify(uuid, { hits: { increment: -2 } });
    await both();
    await expectShown(uuid, { hits: 13 });
  });
});

describe("a new node", () => {
  test("a new node receives all data in its initial refresh, and then replicates its own writes", async () => {
    const uuid = await a.replica.create({ title: "before" });
    const gone = await a.replica.create({ title: "gone before" });
    await a.replica.delete(gone);
    const c = await testNode("c");
    expect(await refreshFrom(c, a)).toMatchObject({ kind: "refreshed", discarded: 0 });
    expect(await shown(c, uuid)).toEqual({ title: "before" });
    expect((await c.replica.lookup(gone)).kind).toBe("tombstone");
    await c.replica.modify(uuid, { title: "by c" });
    await pullOnce(a, c);
    await both();
    await expectShown(uuid, { title: "by c" });
    await expectConverged([a, b, c]);
    await closeAll([c]);
  });

  test("a new node with existing data reports a domain mismatch until it is refreshed", async () => {
    await a.replica.create({ title: "one" });
    const c = await testNode("c");
    await c.replica.create({ title: "another database" });
    expect(await pullOnce(c, a)).toEqual({ kind: "domain-mismatch", domainUuid: a.replica.domainUuid });
    expect(await refreshFrom(c, a, { discardLocalChanges: true })).toMatchObject({ kind: "refreshed", discarded: 1 });
    expect(await pullOnce(c, a)).toEqual({ kind: "up-to-date" });
    await pullOnce(a, c);
    await both();
    await expectConverged([a, b, c]);
    await closeAll([c]);
  });

  test("a second refresh assigns a new server UUID, and preserves local writes unless they are explicitly discarded", async () => {
    await a.replica.create({ title: "one" });
    const own = await b.replica.create({ title: "only here" });
    const before = b.replica.serverUuid;
    expect(await refreshFrom(b, a)).toMatchObject({ kind: "refreshed", discarded: 0 });
    expect(b.replica.serverUuid).not.toBe(before);
    expect((await b.replica.lookup(own)).kind).toBe("live");
    expect(await refreshFrom(b, a, { discardLocalChanges: true })).toMatchObject({ kind: "refreshed", discarded: 1 });
    expect((await b.replica.lookup(own)).kind).toBe("absent");
    await both();
  });
});

test("a relay forwards an older change from another node even if its own change is newer", async () => {
  const c = await testNode("c");
  await refreshFrom(c, a);
  const uuid = await a.replica.create({ tags: ["first"] });
  await both();
  await pullOnce(c, a);
  await a.replica.modify(uuid, { tags: { add: ["x"] } });
  b.clock.micros += 1_000;
  await b.replica.modify(uuid, { tags: { add: ["y"] } });
  // C has received all of B's changes. B then merges x from A, which is older than B's own y, and C must still receive
  // x.
  await pullOnce(c, b);
  await pullOnce(b, a);
  await pullOnce(c, b);
  // Set elements are sorted by their encoding, which puts the shorter string first.
  expect(await shown(c, uuid)).toEqual({ tags: ["x", "y", "first"] });
  await pullOnce(a, c);
  await both();
  await expectConverged([a, b, c]);
  await closeAll([c]);
});
