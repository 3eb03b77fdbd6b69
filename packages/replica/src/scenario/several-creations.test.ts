/*
 * Two disconnected nodes create the same UUID. Both creations are stored, and every read method returns one combined
 * entry. Writes and deletions apply to both creations, so nothing is counted twice or reappears. See
 * packages/crdt/src/README.md.
 */

import { conflictUuid, type Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type Attributes, type Change, type Entry, REMOVE, type Schema } from "../index.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  heal,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";
import { apart, conflictsOf, created, duplicates, expectSameViews, only, shown, viewsOf } from "../testing/views.js";

const DAY_MS = 86_400_000;

/** The UUID of an entry that an application creates on every node, such as its settings. */
const ONE = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b" as Uuid;

const attributes: Schema = {
  kind: { index: true },
  name: { unique: true },
  price: { ordered: true },
  sales: { merge: "counter" },
  tags: { merge: "set" },
  options: { merge: "map" },
  owner: { reference: true },
};

/** Three replicas in one domain that pull only on request. After each test, their views must be equal. */
let a: TestNode;
let b: TestNode;
let c: TestNode;
let nodes: readonly TestNode[];

beforeEach(async () => {
  nodes = await topology(["a", "b", "c"], { attributes });
  [a, b, c] = nodes as [TestNode, TestNode, TestNode];
});

afterEach(async () => {
  await heal(nodes);
  await expectConverged(nodes);
  await expectSameViews(nodes);
  await expectSound(nodes);
  await closeAll(nodes);
});

/** Creates the UUID on a and then on b while they are disconnected, and then syncs all nodes. */
const collide = async (ofA: Attributes, ofB: Attributes): Promise<void> => {
  await apart([a, created(ofA, ONE)], [b, created(ofB, ONE)]);
  await heal(nodes);
};

const everywhere = async (uuid: Uuid, expected: unknown): Promise<void> => {
  await heal(nodes);
  for (const node of nodes) expect(await shown(node, uuid), node.name).toEqual(expected);
};

describe("a UUID that two nodes create", () => {
  test("creating the same UUID with identical values on two nodes results in one entry and no conflict", async () => {
    await collide({ kind: "setting", tags: ["x"] }, { kind: "setting", tags: ["x"] });
    for (const node of nodes) {
      expect(await viewsOf(node)).toHaveLength(1);
      expect(await shown(node, ONE)).toEqual({ kind: "setting", tags: ["x"] });
      expect(await conflictsOf(node)).toEqual([]);
      expect(await node.replica.count()).toBe(1);
      expect(node.replica.status().totals.liveEntries).toBe(1);
    }
  });

  test("if two nodes create the same UUID, the newest values win, and the losing values can be chosen instead", async () => {
    await collide({ title: "light", note: "kept" }, { title: "dark" });
    for (const node of nodes) expect(await shown(node, ONE)).toEqual({ title: "dark", note: "kept" });
    const conflict = only(await conflictsOf(c));
    expect(conflict).toMatchObject({ kind: "overwrite", uuid: ONE, losers: [{ uuid: ONE, value: "light" }] });
    await c.replica.resolveConflict(conflict.id, { action: "keep-loser" });
    await everywhere(ONE, { title: "light", note: "kept" });
    for (const node of nodes) expect(await conflictsOf(node)).toEqual([]);
  });

  test("if two nodes create the same UUID, their sets and maps are merged, and their counters are summed", async () => {
    await collide({ sales: 1, tags: ["x"], options: { size: "s" } }, { sales: 2, tags: ["y"], options: { font: "f" } });
    for (const { replica } of nodes) await replica.modify(ONE, { sales: { increment: 1 } });
    await everywhere(ONE, { sales: 6, tags: ["x", "y"], options: { size: "s", font: "f" } });
  });

  test("values that are removed from a combined entry stay removed, even after a purge", async () => {
    await collide({ title: "a", tags: ["x"], sales: 1 }, { title: "b", tags: ["x", "y"], sales: 1 });
    await c.replica.modify(ONE, { title: REMOVE, tags: { remove: ["x"] } });
    await everywhere(ONE, { tags: ["y"], sales: 2 });
    for (const { clock } of nodes) clock.advance(8 * DAY_MS);
    for (const { replica } of nodes) await replica.purge();
    await everywhere(ONE, { tags: ["y"], sales: 2 });
  });

  test("the version of a combined entry changes if and only if its visible state changes", async () => {
    await collide({ title: "a" }, { title: "b" });
    const { version } = (await c.replica.get(ONE)) ?? {};
    await c.replica.modify(ONE, { title: "c" }, { ifVersion: version });
    await expect(a.replica.modify(ONE, { title: "d" }, { ifVersion: "0" })).rejects.toMatchObject({
      code: "version_mismatch",
    });
    await heal(nodes);
    const after = (await c.replica.get(ONE))?.version;
    for (const { clock } of nodes) clock.advance(8 * DAY_MS);
    await c.replica.purge();
    expect((await c.replica.get(ONE))?.version).toBe(after);
  });

  test("a combined entry can be deleted, and then created again", async () => {
    await collide({ title: "a" }, { title: "b" });
    await c.replica.delete(ONE);
    await heal(nodes);
    for (const node of nodes) expect(await node.replica.lookup(ONE)).toMatchObject({ kind: "tombstone" });
    for (const { clock } of nodes) clock.advance(8 * DAY_MS);
    for (const { replica } of nodes) await replica.purge();
    await a.replica.create({ title: "again" }, { uuid: ONE });
    await everywhere(ONE, { title: "again" });
  });

  test("deleting the older of two entries with the same UUID preserves writes by a node that had only the newer entry", async () => {
    await apart([a, created({ title: "a" }, ONE)], [b, created({ title: "b", sales: 3 }, ONE)]);
    await a.replica.delete(ONE);
    await everywhere(ONE, { title: "b", sales: 3 });
    for (const { clock } of nodes) clock.advance(8 * DAY_MS);
    for (const { replica } of nodes) await replica.purge();
    await c.replica.modify(ONE, { title: "c" });
    await everywhere(ONE, { title: "c", sales: 3 });
    expect((await c.replica.list()).entries.map(({ uuid }) => uuid)).toEqual([ONE]);
  });

  test("two nodes store an entry identically if one purged an older entry with the same UUID and the other never had it", async () => {
    await apart([a, created({ title: "a" }, ONE)], [b, created({ title: "b" }, ONE)]);
    await a.replica.delete(ONE);
    await pullOnce(a, b);
    a.clock.advance(8 * DAY_MS);
    await a.replica.purge();
    expect(await a.replica.digest()).toEqual(await b.replica.digest());
  });

  test("a combined entry can be read by the derived UUID that older versions used for the later creation", async () => {
    await apart([a, created({ title: "a" }, ONE)], [b, created({ title: "b" }, ONE)]);
    const { createdAt } = (await b.replica.get(ONE)) as Entry;
    const later = conflictUuid(ONE, createdAt);
    const referring = await a.replica.create({ owner: later });
    await a.replica.delete(ONE);
    await pullOnce(a, b);
    const pass = async (): Promise<void> => {
      for (const { clock } of nodes) clock.advance(8 * DAY_MS);
      await a.replica.purge();
    };
    await pass();
    await restart(a);
    expect(await shown(a, later)).toEqual({ title: "b" });
    expect(await shown(a, referring)).toEqual({ owner: later });
    await a.replica.modify(later, { title: "c" });
    expect(await shown(a, ONE)).toEqual({ title: "c" });
    await a.replica.delete(later);
    await pass();
    expect(await a.replica.lookup(later)).toEqual({ kind: "absent" });
  });
});

describe("reading an entry that was created twice", () => {
  test("an entry that was created twice appears only once in index lookups, sorted pages and counts", async () => {
    await collide({ kind: "product", name: "tea", price: 4 }, { kind: "product", name: "tea", price: 5 });
    await a.replica.create({ kind: "product", name: "mug", price: 9 });
    await heal(nodes);
    for (const { replica } of nodes) {
      expect((await replica.find({ attribute: "kind", value: "product" })).entries).toHaveLength(2);
      expect((await replica.find({ attribute: "name", value: "tea" })).entries.map(({ uuid }) => uuid)).toEqual([ONE]);
      const { entries } = await replica.query({ orderBy: "price" });
      expect(entries.map(({ attributes: { price } }) => price)).toEqual([5, 9]);
      expect(await replica.count({ price: 4 })).toBe(0);
      expect(await replica.count({ kind: "product" })).toBe(2);
      expect(await replica.count()).toBe(2);
      const first = await replica.list({ limit: 1 });
      const rest = await replica.list({ limit: 5, after: first.next });
      expect([...first.entries, ...rest.entries]).toHaveLength(2);
    }
  });

  test("an entry that was created twice appears once in the change feed and in live queries", async () => {
    await apart([a, created({ kind: "setting", title: "a" }, ONE)], [b, created({ kind: "setting", title: "b" }, ONE)]);
    const changes = a.replica.changes()[Symbol.asyncIterator]();
    const next: Promise<IteratorResult<Change>> = changes.next();
    const live = a.replica.live({ where: { kind: "setting" } })[Symbol.asyncIterator]();
    await live.next();
    await pullOnce(a, b);
    expect((await next).value).toMatchObject({ kind: "put", uuid: ONE, attributes: { title: "b" } });
    expect((await live.next()).value.entries).toMatchObject([{ uuid: ONE, attributes: { title: "b" } }]);
    await a.replica.delete(ONE);
    expect((await live.next()).value.entries).toEqual([]);
    await Promise.all([changes.return?.(), live.return?.()]);
  });

  test("references to an entry that was created twice are valid", async () => {
    await apart([a, created({ name: "ada" }, ONE)], [b, created({ name: "ada" }, ONE)]);
    const referrer = await b.replica.create({ owner: ONE });
    await everywhere(referrer, { owner: ONE });
    expect(await conflictsOf(c)).toEqual([]);
    await c.replica.delete(ONE);
    await everywhere(referrer, {});
  });

  test("an entry that was created twice claims a unique value only once", async () => {
    const [, , other] = await apart<Uuid | undefined>(
      [a, created({ name: "ada" }, ONE)],
      [b, created({ name: "ada" }, ONE)],
      [c, created({ name: "ada" })],
    );
    await everywhere(ONE, { name: "ada" });
    expect(await duplicates(c)).toEqual([other]);
    await c.replica.modify(ONE, { name: "eve" });
    await everywhere(ONE, { name: "eve" });
    expect(await duplicates(c)).toEqual([]);
  });

  test("an entry that was created twice stays combined after a restart, a schema change and a refresh", async () => {
    await collide({ kind: "product", sales: 1 }, { kind: "product", sales: 2 });
    await restart(a);
    await b.replica.setSchema({});
    expect(await shown(b, ONE)).toEqual({ kind: "product", sales: 3 });
    await b.replica.setSchema(attributes);
    const d = await testNode("d", { attributes });
    await refreshFrom(d, a);
    for (const node of [a, b, d]) {
      expect((await node.replica.find({ attribute: "kind", value: "product" })).entries).toHaveLength(1);
      expect(await node.replica.count()).toBe(1);
    }
    await expectConverged([a, d]);
    await expectSound([d]);
    await closeAll([d]);
  });
});

test("a transaction sees its own writes to an entry that was created twice", async () => {
  await collide({ title: "a", sales: 1 }, { title: "b", sales: 1 });
  await c.replica.transact(async (transaction) => {
    await transaction.modify(ONE, { sales: { increment: 2 }, title: "c" });
    expect((await transaction.get(ONE))?.attributes).toEqual({ title: "c", sales: 4 });
    await transaction.put(ONE, { title: "d" });
    expect(await transaction.count()).toBe(1);
  });
  await everywhere(ONE, { title: "d", sales: 0 });
});

test("a write to an entry that was created twice arrives atomically, even in an interrupted pull", async () => {
  await collide({ title: "light" }, { title: "dark" });
  await a.replica.modify(ONE, { title: "new" });
  const others = await Promise.all(["x", "y", "z"].map((title) => a.replica.create({ title })));
  // The first creation moves to the end of the stream.
  await a.replica.modify(ONE, { sales: { increment: 1 } });
  expect(await pullOnce(c, a, { afterFrames: 4 })).toBe("cut");
  expect(await shown(c, others[2] as Uuid)).toBeUndefined();
  expect(await shown(c, ONE)).toEqual({ title: "new", sales: 1 });
});

test("a write to an entry that was created twice arrives atomically in the first pull from another partner", async () => {
  await apart([a, created({ title: "light" }, ONE)], [b, created({ title: "dark" }, ONE)]);
  await pullOnce(a, b);
  await pullOnce(c, a);
  await a.replica.modify(ONE, { title: "new" });
  for (const digit of "0123456789abcdef")
    await a.replica.create({}, { uuid: `${digit}${ONE.slice(1)}` as Uuid }).catch(() => undefined);
  await pullOnce(b, a);
  const titles = new Set<unknown>();
  for (let afterFrames = 3; (await pullOnce(c, b, { afterFrames })) === "cut"; afterFrames += 1)
    titles.add((await c.replica.get(ONE))?.attributes.title);
  expect([...titles]).toEqual(["dark", "new"]);
});

test("a write to an entry that was created twice resolves a conflict in either instance", async () => {
  await apart([a, created({ note: "of a" }, ONE)], [b, created({ title: "first" }, ONE)]);
  await pullOnce(c, b);
  const writes = (title: string | undefined) => (node: TestNode) =>
    node.replica.modify(ONE, { title: title ?? REMOVE });
  c.clock.micros += 1_000_000;
  await apart([b, writes("late")], [c, writes(undefined)]);
  await heal(nodes);
  expect(await conflictsOf(a)).toMatchObject([{ kind: "overwrite", losers: [{ value: "late" }] }]);
  await a.replica.modify(ONE, { title: "new" });
  await everywhere(ONE, { note: "of a", title: "new" });
  for (const node of nodes) expect(await conflictsOf(node), node.name).toEqual([]);
});

test("a removal from an entry that was created twice takes effect even if one instance stores a plain value", async () => {
  await collide({ options: { size: "s" }, tags: ["x"] }, { note: "of b" });
  const older = await testNode("older", { attributes: {} });
  await refreshFrom(older, a);
  const other = `4${ONE.slice(1)}` as Uuid;
  await apart(
    [a, created({ options: { size: "s" }, tags: ["x"], sales: 1 }, other)],
    [older, created({ options: { font: "f", home: "h" }, tags: ["y", "z"], sales: 2 }, other)],
  );
  await heal([...nodes, older]);
  await b.replica.modify(other, { options: { remove: ["font"] }, tags: { remove: ["y"] } });
  await everywhere(other, { options: { size: "s", home: "h" }, tags: ["x", "z"], sales: 3 });
  await c.replica.modify(other, { options: REMOVE, tags: REMOVE, sales: REMOVE });
  await everywhere(other, { sales: 0 });
  await closeAll([older]);
});
