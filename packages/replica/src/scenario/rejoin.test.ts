/*
 * These tests cover a node that reconnects after a long time offline. While C is disconnected and accepts writes, A and
 * B delete entries and values, and purge those deletions. C then merges a full copy into its database. C removes the
 * data that the other nodes have deleted, and keeps its own unreplicated writes. Later tests interrupt the copy, or
 * move entries while it runs. See packages/replica/src/replacement/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { afterEach, expect, test } from "vitest";
import { REMOVE } from "../api/removal.js";
import {
  closeAll,
  createEntries,
  expectConverged,
  heal,
  pullOnce,
  restart,
  SCHEMA,
  type TestNode,
  topology,
} from "../testing/test-topology.js";

const WEEK_MS = 7 * 86_400_000;

let nodes: TestNode[] = [];
let [a, b, c]: TestNode[] = [];

const begin = async (): Promise<[TestNode, TestNode, TestNode]> => {
  nodes = await topology(["a", "b", "c"]);
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
  return [a, b, c];
};

afterEach(() => closeAll(nodes));

const pass = (ms: number): void => {
  for (const { clock } of nodes) clock.advance(ms);
};

const both = async (left: TestNode, right: TestNode): Promise<void> => {
  await pullOnce(left, right);
  await pullOnce(right, left);
};

const shown = async ({ replica }: TestNode): Promise<unknown> => ({
  entries: (await replica.list({ limit: 1_000 })).entries,
  conflicts: (await replica.conflicts()).conflicts,
});

const shownAt = async ({ replica }: TestNode, uuid: Uuid): Promise<unknown> => (await replica.get(uuid))?.attributes;

const expectEqual = async (): Promise<void> => {
  const [first, ...others] = await Promise.all(nodes.map(shown));
  for (const other of others) expect(other).toEqual(first);
  await expectConverged(nodes);
};

test("a node that was offline past the retention period rejoins without losing writes or resurrecting deleted data", async () => {
  const [a, b, c] = await begin();
  const uuids = await createEntries(a, 40);
  const [gone, updated, changed, removed] = uuids as [Uuid, Uuid, Uuid, Uuid];
  await a.replica.modify(removed, { tags: ["x", "y"], hits: 5, settings: { k: 1, l: 2 } });
  await heal(nodes);
  const { serverUuid } = c.replica;
  for (const uuid of [gone, updated, ...uuids.slice(30)]) await a.replica.delete(uuid);
  await a.replica.modify(removed, { tags: { remove: ["x"] }, settings: { remove: ["k"] }, title: REMOVE });
  await both(a, b);
  await c.replica.modify(updated, { title: "written while away" });
  await c.replica.modify(changed, { title: "changed while away" });
  await c.replica.modify(removed, { hits: { increment: 1 }, tags: { add: ["z"] } });
  const [created] = (await createEntries(c, 1, "created while away")) as [Uuid];
  pass(3 * WEEK_MS);
  for (const { replica } of [a, b]) expect(await replica.purge()).toMatchObject({ kind: "purged" });
  expect(await pullOnce(c, a)).toMatchObject({ kind: "applied" });
  expect(c.replica.serverUuid).toBe(serverUuid);
  await heal(nodes);
  for (const { replica } of nodes) {
    expect((await replica.lookup(gone)).kind).toBe("absent");
    expect((await replica.get(changed))?.attributes).toEqual({ title: "changed while away" });
    expect((await replica.get(created))?.attributes).toEqual({ title: "created while away 0" });
    expect((await replica.get(removed))?.attributes).toEqual({ tags: ["y", "z"], hits: 6, settings: { l: 2 } });
    expect((await replica.conflicts()).conflicts).toMatchObject([{ kind: "deletion", uuid: updated }]);
  }
  await expectEqual();
});

test("after a rejoin, an offline write loses on all nodes, even if only one node has purged the later removal", async () => {
  const [a, b, c] = await begin();
  const uuid = await a.replica.create({ title: "old", tags: ["x"], settings: { k: 1 } });
  await heal(nodes);
  await c.replica.modify(uuid, { title: "late", tags: { remove: ["x"] }, settings: { set: { k: 2 } } });
  pass(1_000);
  await c.replica.modify(uuid, { tags: { add: ["x"] } });
  pass(1_000);
  await a.replica.modify(uuid, { title: REMOVE, tags: { remove: ["x"] }, settings: { remove: ["k"] } });
  await both(a, b);
  await both(a, b);
  await pullOnce(a, c);
  expect(await shownAt(a, uuid)).toEqual({});
  pass(2 * WEEK_MS);
  expect(await b.replica.purge()).toMatchObject({ kind: "purged", entries: 1 });
  await pullOnce(c, b);
  await heal(nodes);
  for (const node of nodes) expect(await shownAt(node, uuid)).toEqual({});
  for (const node of nodes) expect(await shown(node)).toEqual(await shown(a));
  for (const { replica } of nodes) await replica.purge();
  await expectEqual();
});

test("a late value loses to a later value in another creation, and all nodes list it as a conflict", async () => {
  const [a, b, c] = await begin();
  const uuid = "00000000-0000-4000-8000-000000000013" as Uuid;
  const other = await b.replica.create({ title: "to be removed" });
  await heal(nodes);
  await c.replica.create({}, { uuid });
  await pullOnce(b, c);
  pass(1_000);
  await c.replica.modify(uuid, { title: "earlier" });
  pass(1_000);
  await a.replica.create({ title: "later" }, { uuid });
  pass(1_000);
  await b.replica.delete(other);
  await both(a, b);
  await both(a, b);
  pass(3 * WEEK_MS);
  expect(await b.replica.purge()).toMatchObject({ kind: "purged", entries: 1 });
  await pullOnce(c, b);
  await heal(nodes);
  for (const node of nodes) {
    expect(await shownAt(node, uuid)).toEqual({ title: "later" });
    const { conflicts } = await node.replica.conflicts();
    expect(conflicts).toMatchObject([{ uuid, attribute: "title", losers: [{ value: "earlier" }] }]);
  }
  await expectEqual();
});

test("two nodes can rejoin when each has missed deletions that the other has purged", async () => {
  const [a, b, c] = await begin();
  const [one, two, three] = (await createEntries(a, 12)) as [Uuid, Uuid, Uuid];
  await heal(nodes);
  await a.replica.delete(one);
  await b.replica.delete(two);
  await c.replica.delete(three);
  pass(3 * WEEK_MS);
  for (const { replica } of nodes) await replica.purge();
  await heal(nodes);
  for (const { replica } of nodes)
    expect(await replica.getMany([one, two, three])).toEqual([undefined, undefined, undefined]);
  await expectEqual();
});

test("a recreated entry replaces the old entry with the same UUID on a node that missed the deletion", async () => {
  const [a, b, c] = await begin();
  await heal(nodes);
  const uuid = await c.replica.create({ title: "deleted long ago" });
  await pullOnce(a, c);
  await a.replica.delete(uuid);
  pass(3 * WEEK_MS);
  expect(await a.replica.purge()).toMatchObject({ kind: "purged", entries: 1 });
  await b.replica.create({ title: "created since" }, { uuid });
  await pullOnce(c, b);
  await pullOnce(b, a);
  await pullOnce(a, b);
  await heal(nodes);
  for (const { replica } of nodes) expect((await replica.get(uuid))?.attributes).toEqual({ title: "created since" });
  await expectEqual();
});

test("nodes agree on which updates lost to a deletion, no matter which node had already purged that deletion", async () => {
  const [a, b, c] = await begin();
  const [uuid] = (await createEntries(a, 1)) as [Uuid];
  await a.replica.modify(uuid, { settings: { k: 1 } });
  await heal(nodes);
  await c.replica.modify(uuid, { tags: ["written while away"] });
  await a.replica.modify(uuid, { title: "changed before the deletion" });
  await a.replica.delete(uuid);
  await both(a, b);
  await pullOnce(b, c);
  pass(3 * WEEK_MS);
  expect(await a.replica.purge()).toMatchObject({ kind: "purged", entries: 1 });
  await pullOnce(c, a);
  await heal(nodes);
  for (const { replica } of nodes)
    expect((await replica.conflicts()).conflicts).toMatchObject([
      { kind: "deletion", losers: [{ attributes: { title: "changed before the deletion" } }] },
    ]);
  await expectEqual();
});

/** The ways in which the offline node writes `tags`, as a set or as a plain value. */
const STEPS_WHILE_OFFLINE = {
  add: { attributes: SCHEMA, tags: { add: ["replaced"] } },
  plain: { attributes: {}, tags: ["kept", "removed"] },
  remove: { attributes: SCHEMA, tags: { remove: ["removed"] } },
} as const;

test.each([
  { steps: ["add", "delete", "plain"], tags: ["kept", "removed"] },
  { steps: ["add", "plain", "delete"], tags: ["kept", "removed"] },
  { steps: ["plain", "remove", "delete"], tags: ["kept"] },
  { steps: ["plain", "delete", "remove"], tags: ["kept"] },
] as const)(
  "a rejoin does not resurrect elements of an attribute whose merge type has changed: $steps",
  async ({ steps, tags }) => {
    const [a, b, c] = await begin();
    const [uuid, gone] = (await createEntries(a, 2)) as [Uuid, Uuid];
    await heal(nodes);
    for (const step of steps) {
      pass(1_000);
      if (step === "delete") await a.replica.delete(gone);
      else {
        const { attributes, tags } = STEPS_WHILE_OFFLINE[step];
        await restart(c, { attributes });
        await c.replica.modify(uuid, { tags });
      }
    }
    await restart(c);
    await both(a, b);
    pass(3 * WEEK_MS);
    for (const { replica } of [a, b]) expect(await replica.purge()).toMatchObject({ kind: "purged" });
    await heal(nodes);
    for (const node of nodes) expect(await shownAt(node, uuid)).toMatchObject({ tags });
    await expectEqual();
  },
);

test("a full copy that is interrupted at any frame resumes, or starts over after a restart", async () => {
  for (const isRestarted of [false, true]) {
    const [a, b, c] = await begin();
    const uuids = await createEntries(a, 30);
    await heal(nodes);
    for (const uuid of uuids.slice(0, 10)) await a.replica.delete(uuid);
    await both(a, b);
    await c.replica.modify(uuids[20] as Uuid, { title: "while away" });
    pass(3 * WEEK_MS);
    for (const { replica } of [a, b]) await replica.purge();
    let cuts = 0;
    for (let frames = 6; (await pullOnce(c, a, { afterFrames: frames })) === "cut"; frames += isRestarted ? 1 : 0) {
      cuts += 1;
      await createEntries(a, 1, "meanwhile");
      if (isRestarted) await restart(c);
      expect(cuts).toBeLessThan(60);
    }
    expect(cuts).toBeGreaterThan(3);
    await heal(nodes);
    expect((await c.replica.getMany(uuids.slice(0, 10))).filter(Boolean)).toEqual([]);
    expect((await a.replica.get(uuids[20] as Uuid))?.attributes).toEqual({ title: "while away" });
    await expectEqual();
    await closeAll(nodes);
  }
});

test("a deletion still applies to an entry that an interrupted rejoin has moved to a derived UUID", async () => {
  const [a, b, c] = await begin();
  const [uuid] = (await createEntries(a, 1)) as [Uuid];
  await createEntries(a, 30, "others");
  await heal(nodes);
  await a.replica.delete(uuid);
  await both(a, b);
  b.replica.adjust({ changelogMaxAgeMs: 9 * WEEK_MS });
  pass(3 * WEEK_MS);
  expect(await a.replica.purge()).toMatchObject({ kind: "purged", entries: 1 });
  await a.replica.create({ title: "created again" }, { uuid });
  let frames = 6;
  while ((await c.replica.get(uuid))?.attributes.title !== "created again") {
    expect(await pullOnce(c, a, { afterFrames: frames })).toBe("cut");
    frames += 1;
  }
  // B still has the deletion, and does not have the new entry yet.
  await pullOnce(c, b);
  await heal(nodes);
  for (const { replica } of nodes) {
    expect((await replica.get(uuid))?.attributes).toEqual({ title: "created again" });
    expect((await replica.conflicts()).conflicts).toEqual([]);
  }
  await expectEqual();
});

test("a rejoin preserves an entry that displaces a newer entry with the same UUID during the copy", async () => {
  const [p, q, n] = await begin();
  const uuid = "ffffffff-0000-4000-8000-000000000000" as Uuid;
  const [deleted] = (await createEntries(p, 60)) as [Uuid];
  await heal(nodes);
  for (const [at, { replica }] of [p, q, n].entries()) {
    await replica.create({ [`by${at}`]: true }, { uuid });
    pass(1_000);
  }
  for (const other of [q, n]) await pullOnce(p, other);
  await p.replica.delete(deleted);
  pass(3 * WEEK_MS);
  await p.replica.purge();
  await pullOnce(n, p);
  expect((await n.replica.get(uuid))?.attributes).toEqual({ by0: true, by1: true, by2: true });
});

test("a deleted entry stays deleted even if another pull moves it to a UUID that an interrupted copy already scanned", async () => {
  const [p, q, n] = await begin();
  // The derived UUIDs are random, so most of them sort before these UUIDs.
  const uuids = Array.from({ length: 10 }, (_, index) => `ffffffff-0000-4000-8000-00000000000${index}` as Uuid);
  await createEntries(p, 20);
  await heal(nodes);
  for (const uuid of uuids) await q.replica.create({ title: "first" }, { uuid });
  pass(1_000);
  for (const uuid of uuids) await n.replica.create({ title: "second" }, { uuid });
  await pullOnce(p, n);
  for (const uuid of uuids) await p.replica.delete(uuid);
  pass(3 * WEEK_MS);
  await p.replica.purge();
  expect(await pullOnce(n, p, { afterFrames: 9 })).toBe("cut");
  await pullOnce(n, q);
  expect((await n.replica.conflicts()).conflicts).not.toEqual([]);
  await heal(nodes);
  for (const { replica } of nodes) {
    // The deletions have missed the first creations.
    expect((await replica.conflicts()).conflicts).toMatchObject(uuids.map((uuid) => ({ kind: "deletion", uuid })));
    expect((await replica.getMany(uuids)).map((entry) => entry?.attributes)).toEqual(
      uuids.map(() => ({ title: "first" })),
    );
  }
  await expectEqual();
});
