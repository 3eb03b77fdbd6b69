import { parseUuid, type Uuid } from "@concordat/crdt";
import { memoryStorage } from "@concordat/storage";
import { afterEach, beforeEach, expect, test } from "vitest";
import { defineKinds, openReplica, REMOVE } from "../index.js";
import { closeAll, expectConverged, heal, type TestNode, topology } from "../testing/test-topology.js";
import { conflictsOf, expectSameViews, shown } from "../testing/views.js";

const ONE = parseUuid("3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b") as Uuid;

let a: TestNode;
let b: TestNode;

beforeEach(async () => {
  const attributes = { name: { unique: true, required: true }, sales: { merge: "counter" } } as const;
  [a, b] = (await topology(["a", "b"], { attributes })) as [TestNode, TestNode];
  await a.replica.create({ name: "Anna" }, { uuid: ONE });
  await a.replica.delete(ONE);
});

afterEach(async () => {
  await heal([a, b]);
  await expectConverged([a, b]);
  await expectSameViews([a, b]);
  await closeAll([a, b]);
});

test("rejects a write to a deleted UUID with an error that explains how to recreate the entry", async () => {
  const refused = a.replica.create({ name: "Anna" }, { uuid: ONE });
  await expect(refused).rejects.toMatchObject({ code: "entry_deleted", message: expect.stringMatching(/again: true/) });
  await a.replica.create({ name: "Anna" }, { uuid: ONE, again: true });
  await expect(a.replica.create({ name: "Bea" }, { uuid: ONE, again: true })).rejects.toMatchObject({
    code: "entry_exists",
  });
  expect(await shown(a, ONE)).toEqual({ name: "Anna" });
});

test("a recreated entry must satisfy the schema", async () => {
  await a.replica.create({ name: "Bob" });
  const back = (attributes: object) => a.replica.create({ ...attributes }, { uuid: ONE, again: true });
  await expect(back({ sales: 1 })).rejects.toMatchObject({ code: "entry_invalid" });
  await expect(back({ name: "Bob" })).rejects.toMatchObject({ code: "unique_violation" });
  await expect(back({ name: "Bea", sales: "many" })).rejects.toMatchObject({ code: "invalid_change" });
  expect(await a.replica.lookup(ONE)).toMatchObject({ kind: "tombstone" });
});

test("an entry that was deleted several times reports the latest deletion", async () => {
  await a.replica.create({ name: "Anna" }, { uuid: ONE, again: true });
  const { changeId } = await a.replica.transact((transaction) => transaction.delete(ONE));
  await heal([a, b]);
  for (const { replica } of [a, b])
    expect(await replica.lookup(ONE)).toEqual({ kind: "tombstone", deletedAt: changeId });
});

test("deleting and recreating an entry in one transaction discards its old values", async () => {
  await a.replica.create({ name: "Anna", town: "Lund", sales: 2 }, { uuid: ONE, again: true });
  await heal([a, b]);
  await b.replica.transact(async (transaction) => {
    await transaction.delete(ONE);
    expect(await transaction.put(ONE, { name: "Anna", sales: 1 }, { again: true })).toBe("created");
  });
  const other = b.replica.create({ name: "Anna" });
  await expect(other).rejects.toMatchObject({ code: "unique_violation" });
  await heal([a, b]);
  expect(await shown(a, ONE)).toEqual({ name: "Anna", sales: 1 });
});

test("if two nodes recreate a counter with different values, the newer value wins and a conflict is listed", async () => {
  await heal([a, b]);
  await a.replica.create({ name: "Anna", sales: 3 }, { uuid: ONE, again: true });
  b.clock.advance(1);
  await b.replica.create({ name: "Anna", sales: 4 }, { uuid: ONE, again: true });
  for (const { replica } of [a, b]) await replica.modify(ONE, { sales: { increment: 10 } });
  await heal([a, b]);
  expect(await shown(a, ONE)).toEqual({ name: "Anna", sales: 24 });
  expect(await conflictsOf(a)).toMatchObject([{ kind: "overwrite", attribute: "sales", losers: [{ value: 3 }] }]);
  await b.replica.transact((transaction) => transaction.put(ONE, { name: "Anna", sales: 30 }));
  await heal([a, b]);
  expect(await shown(a, ONE)).toEqual({ name: "Anna", sales: 30 });
  expect(await conflictsOf(a)).toEqual([]);
});

test("a deleted entry can also be recreated through its kind", async () => {
  const kinds = defineKinds({
    settings: { theme: { type: "string", default: "light" }, language: { type: "string" } },
  });
  const replica = await openReplica({ storage: memoryStorage(), kinds });
  const { settings } = replica.kinds;
  for (const language of ["en", "sv"]) {
    expect(await settings.put(ONE, { language }, { again: true })).toBe("created");
    expect((await settings.get(ONE))?.attributes).toEqual({ theme: "light", language });
    await settings.delete(ONE);
  }
  await settings.create({ language: "de" }, { uuid: ONE, again: true });
  expect(await settings.count({ language: "de" })).toBe(1);
  await replica.close();
});

test.each(["before", "after"])(
  "an untyped read includes an increment that was made %s a concurrent assignment",
  async (order) => {
    const kinds = defineKinds({ product: { stock: { merge: "counter" } } });
    const nodes = (await topology(["c", "d"], { kinds })) as [TestNode, TestNode];
    const [c, d] = nodes;
    // A recreated entry's counter starts from a plain number, so an assignment is also stored as a plain number.
    await c.replica.create({ kind: "product", stock: 10 }, { uuid: ONE, again: true });
    await heal(nodes);
    (order === "before" ? c : d).clock.advance(1_000);
    await c.replica.modify(ONE, { stock: 100 });
    await d.replica.modify(ONE, { stock: { increment: 1 } });
    await heal(nodes);
    for (const node of nodes) expect(await shown(node, ONE)).toEqual({ kind: "product", stock: 101 });
    await c.replica.modify(ONE, { stock: 105 }, { seen: { stock: 101 } });
    expect(await shown(c, ONE)).toEqual({ kind: "product", stock: 105 });
    await heal(nodes);
    await expectConverged(nodes);
    await closeAll(nodes);
  },
);

test.each([
  { writes: [undefined, { increment: 3 }], sales: 3 },
  { writes: [10, { increment: 3 }], sales: 13 },
  { writes: [{ increment: 4 }, 10, { increment: 3 }], sales: 13 },
  { writes: [{ increment: 3 }, 10], sales: 10 },
])("one transaction applies $writes to the counter of a recreated entry", async ({ writes, sales }) => {
  await a.replica.create({ name: "Anna", sales: 2 }, { uuid: ONE, again: true });
  await a.replica.transact(async (transaction) => {
    for (const write of writes) await transaction.modify(ONE, { sales: write ?? REMOVE });
  });
  expect(await shown(a, ONE)).toEqual({ name: "Anna", sales });
});

test("one transaction removes a recreated entry's value of a former merge type, and then adds an element", async () => {
  await a.replica.create({ name: "Anna", tags: ["old"] }, { uuid: ONE, again: true });
  for (const { replica } of [a, b]) await replica.setSchema({ tags: { merge: "set" } });
  await a.replica.transact(async (transaction) => {
    await transaction.modify(ONE, { tags: REMOVE });
    await transaction.modify(ONE, { tags: { add: ["new"] } });
  });
  expect(await shown(a, ONE)).toEqual({ name: "Anna", tags: ["new"] });
});
