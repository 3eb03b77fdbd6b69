import { memoryStorage } from "@concordat/storage";
import { afterAll, expect, test } from "vitest";
import { z } from "zod";
import { entryMatcher, listEntries, openReplica } from "../index.js";
import type { FilterComparison, FilterCondition } from "./filter-condition.js";

const db = await openReplica({
  storage: memoryStorage(),
  kinds: {
    order: {
      status: { type: z.enum(["open", "held"]) },
      terms: { type: z.object({ hold: z.boolean(), code: z.union([z.string(), z.number()]) }) },
      flags: { type: z.boolean(), merge: "map" },
      untyped: {},
    },
    line: { order: { reference: "order" } },
    note: { untyped: {} },
  },
});
afterAll(() => db.close());

const { line, note, order } = db.kinds;
const held = await order.create({ status: "held", terms: { hold: true, code: 7 }, flags: { a: true }, untyped: true });
await order.create({ status: "open", terms: { hold: false, code: "x" }, untyped: false });
await line.create({ order: held });
await note.create({ untyped: "true" });

const ne = (name: string, operand: FilterComparison["operand"]): FilterCondition => ({
  kind: "not",
  part: { kind: "compare", name, operator: "eq", operand },
});
const IS_ORDER: FilterCondition = { kind: "compare", name: "kind", operator: "eq", operand: "order" };
const REJECTED = { code: "invalid_argument", message: expect.stringContaining("like the stored values") };

test.each([
  ["terms.hold", "true"],
  ["terms.code", true],
  ["flags.a", 1],
  ["status", 1],
  ["untyped", "true"],
])("a filter rejects %s ne %j, because no stored value has that type", async (name, operand) => {
  const condition = ne(name, operand);
  await expect(listEntries(db, { kind: "order", condition })).rejects.toMatchObject(REJECTED);
  await expect(entryMatcher(db, { kind: "and", parts: [IS_ORDER, condition] })).rejects.toMatchObject(REJECTED);
  const ofOrder: FilterCondition = { kind: "reference", name: "order", target: condition };
  await expect(listEntries(db, { kind: "line", condition: ofOrder })).rejects.toMatchObject(REJECTED);
});

test.each([
  ["terms.hold", true, 1],
  ["terms.code", "x", 1],
  ["terms.code", 8, 2],
  ["terms.absent", 1, 2],
  ["status", "retired", 2],
])("a filter accepts %s ne %j", async (name, operand, count) => {
  expect((await listEntries(db, { kind: "order", condition: ne(name, operand) })).entries).toHaveLength(count);
});

test("an operand may have the type of an entry that the filter does not read", async () => {
  const condition: FilterCondition = { kind: "and", parts: [ne("status", "open"), ne("terms.code", "x")] };
  expect((await listEntries(db, { kind: "order", condition })).entries).toMatchObject([{ uuid: held }]);
});

test("a condition rejects a number for an enum of strings, but accepts a string that the enum no longer has", async () => {
  await expect(order.deleteAll({ status: { ne: 1 as never } })).rejects.toMatchObject(REJECTED);
  expect(await order.count({ status: { ne: "retired" as never } })).toBe(2);
});
