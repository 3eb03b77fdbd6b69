import type { JsonObject, SchemaJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { guardedValues, overwrittenBy } from "./changed-since.js";
import type { EntryChange } from "./entry-change.js";

const schema: SchemaJson = {
  attributes: {},
  kinds: { tea: { stock: { merge: "counter" }, tags: { merge: "set" }, sizes: { merge: "map" } } },
};
const SEEN = { kind: "tea", price: 1, stock: 5, tags: ["b", "a"], sizes: { s: 1, m: 2 } };

/** Applies changes to the values that were seen. Null removes an attribute. */
const seenWith = (changes: JsonObject) => ({
  attributes: Object.fromEntries(Object.entries({ ...SEEN, ...changes }).filter(([, value]) => value !== null)),
});

const changeOf = (ours: JsonObject | undefined): EntryChange => ({
  uuid: "u",
  before: { attributes: SEEN },
  after: ours && seenWith(ours),
});

it.each<[string, JsonObject | undefined, JsonObject, string[]]>([
  ["a replaced value", { price: 2 }, { price: 3 }, ["price"]],
  ["a removed value", { price: 2 }, { price: null }, ["price"]],
  ["a value that both have added", { note: "a" }, { note: "b" }, ["note"]],
  ["another attribute", { price: 2 }, { note: "b", stock: 6 }, []],
  ["increments and set elements", { stock: 7, tags: ["a"] }, { stock: 4, tags: ["a", "b", "c"] }, []],
  ["the removal of a counter or a set", { stock: null, tags: null }, { stock: 4, tags: ["c"] }, ["stock", "tags"]],
  ["different keys of a map", { sizes: { s: 3, m: 2 } }, { sizes: { s: 1, l: 9 } }, []],
  ["the same key of a map", { sizes: { m: 2 } }, { sizes: { s: 4, m: 2 } }, ["sizes"]],
  ["a deletion after an increment", undefined, { stock: 6 }, ["stock"]],
  ["a deletion after an addition", undefined, { note: "b" }, ["note"]],
  ["a deletion of a set that is only in another order", undefined, { tags: ["a", "b"] }, []],
])("detects the attributes that a write would overwrite: %s", (_, ours, theirs, overwritten) => {
  expect(overwrittenBy(changeOf(ours), seenWith(theirs), schema)).toEqual(overwritten);
});

it("guards an update with the values of changed maps and filtered attributes, and a deletion with all visible values", () => {
  const guarded = guardedValues(changeOf({ price: 2, sizes: {} }), seenWith({}), schema, ["kind", "note", "stock"]);
  expect(guarded).toEqual({ sizes: SEEN.sizes, kind: "tea", note: null });
  const { tags: _, ...visible } = SEEN;
  expect(guardedValues(changeOf(undefined), { attributes: SEEN, hidden: ["tags"] }, schema, [])).toEqual(visible);
});

it.each([
  { meanwhile: "a sale", adjustment: -2, overwritten: [] },
  { meanwhile: "another count", adjustment: -3, overwritten: ["stock"] },
])("a count overwrites $overwritten after $meanwhile", ({ adjustment, overwritten }) => {
  const change = { ...changeOf({ stock: 7 }), before: { attributes: SEEN, adjustments: { stock: -2 } } };
  const now = { ...seenWith({ stock: 4 }), adjustments: { stock: adjustment } };
  expect(overwrittenBy(change, now, schema)).toEqual(overwritten);
});
