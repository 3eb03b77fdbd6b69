import type { AttributeRulesJson, Json } from "@concordat/http-api/json";
import { describe, expect, it } from "vitest";
import { formatTime } from "../quantity.js";
import { createPartField, fieldOf, type MapRow } from "./field.js";
import { rebasedField } from "./form-fields.js";
import { readElements, readField } from "./read-field.js";
import { readForm } from "./read-form.js";

const REGISTER: AttributeRulesJson = { merge: "register" };

describe("entry forms", () => {
  const values: readonly (readonly [Json | undefined, AttributeRulesJson | undefined])[] = [
    ["text\nwith lines", undefined],
    ["5", undefined],
    [5, undefined],
    [1.5, { ...REGISTER, type: "number" }],
    [{ $integer: "9223372036854775807" }, undefined],
    [{ $double: "1e+20" }, undefined],
    [true, undefined],
    ["2026-12-24T17:00:00.123456Z", { ...REGISTER, type: "date" }],
    [["a", { b: 1 }], { merge: "set" }],
    [{ $bytes: "eA==" }, undefined],
    [{ a: "5", b: 5, c: false, d: [1], e: { $integer: "9223372036854775807" } }, { merge: "map" }],
    ["written before it was a map", { merge: "map" }],
    [{ $object: null }, { ...REGISTER, type: "json" }],
  ];

  it.each(values)("preserves the unedited value %j", (value, rules) => {
    const attributes = { name: value as Json };
    expect(readForm([fieldOf("name", value, rules)])).toEqual({ kind: "read", attributes });
  });

  it.each(["2026-10-21T09:37:00.000Z", "2026-07-01T00:00:00+05:00"])(
    "formats the time %s in the same way as the table",
    (at) => {
      const field = fieldOf("placedAt", at, undefined);
      expect(field).toMatchObject({ type: "time", text: formatTime(at) });
      expect(readField({ type: "time", text: field.text })).toEqual({ value: new Date(at).toISOString() });
    },
  );

  it("infers the type of a new value from another entry", () => {
    expect(
      [9.5, true, "2026-10-21T09:37:00Z", ["a"], "x"].map((one) => fieldOf("name", undefined, undefined, one)),
    ).toEqual(
      ["number", "boolean", "time", "json", "text"].map((type) => ({
        name: "name",
        type,
        text: "",
        isUnset: true,
        types: ["text", "number", "boolean", "time", "json"],
      })),
    );
  });

  it("treats switching a field's type as a change, even if the text stays the same", () => {
    const field = { ...fieldOf("name", "5", undefined), type: "number" as const };
    expect(readForm([field])).toEqual({ kind: "read", attributes: { name: 5 } });
  });

  it.each(["null", '{ "room": null }', '[{ "a": [null] }]'])(
    "rejects %s, because a merge patch treats null as a removal",
    (text) => {
      expect(readField({ type: "json", text })).toEqual({ problem: expect.stringContaining("null is not a value") });
      expect(readField({ type: "json", text: text.replace("null", '{ "$object": null }') })).toHaveProperty("value");
    },
  );

  it("reports validation errors per attribute", () => {
    const fields = [fieldOf("price", 1, REGISTER), fieldOf("", undefined, undefined)].map((one) => ({
      ...one,
      text: "x",
    }));
    const read = readForm(fields);
    expect(read.kind === "wrong" && [...read.problems.keys()]).toEqual(["price", ""]);
  });
});

it.each([
  ["number", "12", 12],
  ["number", "1e300", { $double: "1e+300" }],
  ["number", "9007199254740993", { $integer: "9007199254740993" }],
  ["time", "2026-12-24T18:00+01:00", "2026-12-24T17:00:00.000Z"],
  ["time", "2026-12-31", new Date(2026, 11, 31).toISOString()],
  ["time", "2026-12-24 18:00", new Date(2026, 11, 24, 18).toISOString()],
  ["json", "[1]", [1]],
] as const)("parses the %s input %s", (type, text, value) => {
  expect(readField({ type, text })).toEqual({ value });
});

it("keeps the CRLF line breaks of an edited string", () => {
  expect(readField({ ...fieldOf("note", "a\r\nb", undefined), text: "a\nc" })).toEqual({ value: "a\r\nc" });
});

describe("the field of a map", () => {
  const readRows = (...rows: readonly MapRow[]) => readField({ type: "map", text: JSON.stringify(rows) });
  const small: MapRow = { key: "small", type: "number", text: "1" };

  it("ignores a blank row, and rejects a missing key, a repeated key and an invalid value", () => {
    expect(readRows(small, { ...small, key: "", text: "" })).toEqual({ value: { small: 1 } });
    for (const wrong of [{ ...small, key: "" }, small, { ...small, key: "large", text: "2o" }])
      expect(readRows(small, wrong)).toHaveProperty("problem");
  });

  it("after a concurrent change to a map, keeps the keys that the user edited and updates the other keys", () => {
    const typed = fieldOf("sizes", { s: 9, l: 3 }, { merge: "map" });
    const field = rebasedField(typed, { s: 1, m: 2, l: 3 }, { s: 5, m: 2, l: 4, xl: 6 });
    expect(readField(field)).toEqual({ value: { s: 9, l: 4, xl: 6 } });
  });
});

it("adds a word to a set of numbers only if the set has no declared type", () => {
  expect(readElements(createPartField("tags", { merge: "set" }, 1), "sale")).toEqual({ value: ["sale"] });
  expect(readElements(createPartField("tags", { merge: "set", type: "number" }), "sale")).toHaveProperty("problem");
});
