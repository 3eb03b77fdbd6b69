import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import {
  closeAll,
  expectConverged,
  expectSound,
  pullOnce,
  type TestNode,
  topology,
} from "../../testing/test-topology.js";

/** Three nodes in a chain. A and C never connect, and B relays between them. */
let a: TestNode;
let b: TestNode;
let c: TestNode;
let nodes: readonly TestNode[];

beforeEach(async () => {
  nodes = await topology(["a", "b", "c"]);
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
});

afterEach(async () => {
  await expectSound(nodes);
  await closeAll(nodes);
});

const eastward = async (): Promise<void> => {
  await pullOnce(b, a);
  await pullOnce(c, b);
};

const westward = async (): Promise<void> => {
  await pullOnce(b, c);
  await pullOnce(a, b);
};

const settle = async (): Promise<void> => {
  await eastward();
  await westward();
  await eastward();
};

const shown = async ({ replica }: TestNode, uuid: Uuid): Promise<unknown> => (await replica.get(uuid))?.attributes;

test("changes from A are relayed to C through B, and C's updates are relayed back to A", async () => {
  const uuid = await a.replica.create({ title: "from a" });
  await eastward();
  expect(await shown(c, uuid)).toEqual({ title: "from a" });
  await c.replica.modify(uuid, { title: "from c" });
  await westward();
  expect(await shown(a, uuid)).toEqual({ title: "from c" });
  await expectConverged(nodes);
});

test("a merged set is relayed with all its changes, not only the newest one", async () => {
  const uuid = await a.replica.create({ tags: ["start"] });
  await settle();
  a.clock.micros += 10;
  await a.replica.modify(uuid, { tags: { add: ["x"] } });
  b.clock.micros += 20;
  await b.replica.modify(uuid, { tags: { add: ["y"] } });
  // C is already up to date with B by the time B merges A's earlier addition.
  await pullOnce(c, b);
  await pullOnce(b, a);
  expect(await pullOnce(c, b)).toEqual({ kind: "applied", entries: 1 });
  expect(await shown(c, uuid)).toEqual({ tags: ["x", "y", "start"] });
  await settle();
  await expectConverged(nodes);
});

test("an element that A removes and C adds again is visible on all nodes", async () => {
  const uuid = await a.replica.create({ tags: ["x"] });
  await settle();
  await a.replica.modify(uuid, { tags: { remove: ["x"] } });
  await eastward();
  expect(await shown(c, uuid)).toEqual({});
  await c.replica.modify(uuid, { tags: { add: ["x"] } });
  await westward();
  expect(await shown(a, uuid)).toEqual({ tags: ["x"] });
  await expectConverged(nodes);
});

test("concurrent increments at both ends of a relay chain are summed", async () => {
  const uuid = await a.replica.create({ hits: 0 });
  await settle();
  await a.replica.modify(uuid, { hits: { increment: 3 } });
  await c.replica.modify(uuid, { hits: { increment: -1 } });
  await b.replica.modify(uuid, { hits: { increment: 10 } });
  await settle();
  for (const node of nodes) expect(await shown(node, uuid)).toEqual({ hits: 12 });
  await expectConverged(nodes);
});

test("a merged map contains the keys written at both ends of a relay chain", async () => {
  const uuid = await a.replica.create({ settings: { color: "red" } });
  await settle();
  await a.replica.modify(uuid, { settings: { set: { font: "serif", size: 1 } } });
  c.clock.micros += 5;
  await c.replica.modify(uuid, { settings: { set: { color: "blue" }, remove: ["size"] } });
  await settle();
  for (const node of nodes) expect(await shown(node, uuid)).toEqual({ settings: { color: "blue", font: "serif" } });
  await expectConverged(nodes);
});

describe("deletions", () => {
  test("a deletion is relayed through B, and the entry stays deleted", async () => {
    const uuid = await a.replica.create({ title: "short-lived" });
    await settle();
    await a.replica.delete(uuid);
    await c.replica.modify(uuid, { title: "written meanwhile" });
    await settle();
    for (const { replica } of nodes) expect((await replica.lookup(uuid)).kind).toBe("tombstone");
    await expectConverged(nodes);
  });

  test("the earlier of two deletions is kept, regardless of the order of replication", async () => {
    const uuid = await a.replica.create({ title: "short-lived" });
    await settle();
    c.clock.micros += 100;
    await c.replica.delete(uuid);
    a.clock.micros += 50;
    const { changeId } = await a.replica.transact((transaction) => transaction.delete(uuid));
    await settle();
    for (const { replica } of nodes) {
      expect(await replica.lookup(uuid)).toEqual({ kind: "tombstone", deletedAt: changeId });
    }
    await expectConverged(nodes);
  });

  test("an entry that was created and deleted before the first pull arrives as a tombstone", async () => {
    const uuid = await a.replica.create({ title: "never seen" });
    await a.replica.delete(uuid);
    await eastward();
    expect((await c.replica.lookup(uuid)).kind).toBe("tombstone");
    await expectConverged(nodes);
  });
});

test("nodes that share only the cluster's initial change can both write before their first pull", async () => {
  const ours = await a.replica.create({ title: "a's" });
  const theirs = await c.replica.create({ title: "c's" });
  await settle();
  for (const node of nodes) {
    expect(await shown(node, ours)).toEqual({ title: "a's" });
    expect(await shown(node, theirs)).toEqual({ title: "c's" });
  }
  await expectConverged(nodes);
});

test("no change is lost if a relayed stream is interrupted at any point", async () => {
  const uuids = await a.replica.transact(async (transaction) => {
    const made: Uuid[] = [];
    for (let index = 0; index < 9; index += 1) made.push(await transaction.create({ index }));
    return made;
  });
  for (let afterFrames = 1; afterFrames < 12; afterFrames += 1) {
    await pullOnce(b, a, { afterFrames });
    await pullOnce(c, b, { afterFrames });
    await expectSound(nodes);
  }
  await settle();
  expect(await c.replica.getMany(uuids.result)).not.toContain(undefined);
  await expectConverged(nodes);
});

test("an idle node replies without sending a stream", async () => {
  await settle();
  expect(await pullOnce(b, a)).toEqual({ kind: "up-to-date" });
  expect(await pullOnce(c, b)).toEqual({ kind: "up-to-date" });
});
