import type { EntryJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { columnsOf } from "./columns.js";
import { firstColumns, heldRows, namingAttribute } from "./grid-columns.js";

const entry = (uuid: string, attributes: EntryJson["attributes"]): EntryJson => ({ uuid, attributes }) as EntryJson;
const schema = { attributes: { due: { merge: "register", ordered: true } } };

it("selects the most useful columns by default when there are sixty attributes", () => {
  const rare = Object.fromEntries(Array.from({ length: 57 }, (_, at) => [`a${at}`, 1]));
  const rows = [
    entry("1", { ...rare, name: "x", total: 1, text: "long ".repeat(50) }),
    ...Array.from({ length: 9 }, (_, at) => entry(`${at}`, { name: "y", total: at, text: "long ".repeat(50), due: 1 })),
  ];
  const shown = firstColumns(columnsOf(schema, rows), rows);
  expect([shown.size, ...["due", "name", "total", "text"].map((name) => shown.has(name))]).toEqual([
    12,
    true,
    true,
    true,
    false,
  ]);
});

it("labels entries with an attribute only if most entries have a value for it", () => {
  const rows = [entry("1", { name: "a" }), entry("2", { name: "b", number: 1 }), entry("3", { number: 3 })];
  expect([namingAttribute(rows, schema), namingAttribute(rows, schema, true)]).toEqual(["name", undefined]);
  expect(namingAttribute([...rows, entry("4", { number: 4 })], schema)).toBeUndefined();
});

it("keeps rows in place while the user is interacting with the table", () => {
  const a = entry("a", {});
  const b = entry("b", {});
  const c = entry("c", {});
  const changed = entry("b", { x: 1 });
  expect(heldRows([a, b], [c, changed])).toEqual([a, changed, c]);
});
