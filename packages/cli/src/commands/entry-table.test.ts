import type { EntryJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { entryTable } from "./entry-table.js";

const UUID = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";

const entry = (attributes: EntryJson["attributes"], more: Partial<EntryJson> = {}): EntryJson => ({
  uuid: UUID,
  attributes,
  createdAt: "",
  modifiedAt: "",
  ...more,
});

it("shows one column per attribute, with the most common attribute first", () => {
  const entries = [entry({ tags: ["new"], title: "Tea" }), entry({ title: "" }), entry({ title: "two\nlines" })];
  expect(entryTable(entries, 100)).toEqual({
    lines: [
      `UUID${" ".repeat(34)}title         tags`,
      `${UUID}  Tea           ["new"]`,
      `${UUID}  ""`,
      `${UUID}  "two\\nlines"`,
    ],
    omitted: [],
    isTruncated: false,
  });
});

it("puts the sort attribute before the other attributes", () => {
  expect(entryTable([entry({ title: "Tea", price: 480 })], 100, "price").lines[0]).toMatch(/^UUID +price +title$/);
});

it("shortens long values and omits attributes to fit the terminal, but never shortens the UUID", () => {
  const names = ["a", "b", "c", "d", "e", "f"];
  const { lines, omitted, isTruncated } = entryTable(
    [entry(Object.fromEntries(names.map((name) => [name, name.repeat(200)])))],
    100,
  );
  expect(lines[1]).toBe([UUID, ...names.slice(0, 4).map((name) => `${name.repeat(13)}…`)].join("  "));
  expect({ omitted, isTruncated }).toEqual({ omitted: ["e", "f"], isTruncated: true });
});

it("marks attributes that this node cannot read", () => {
  const unread = { scores: { merge: "example.com/best", versions: [] } };
  expect(entryTable([entry({}, { unread })], 100).lines[1]).toBe(`${UUID}  (unread)`);
});
