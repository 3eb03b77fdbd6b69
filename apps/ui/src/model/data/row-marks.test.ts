import type { EntryJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { marksBetween } from "./row-marks.js";

const entry = (uuid: string, attributes: EntryJson["attributes"]): EntryJson => ({
  uuid,
  attributes,
  createdAt: "2026-01-01T00:00:00.000000Z",
  modifiedAt: "2026-01-01T00:00:00.000000Z",
});

it("highlights changed attributes and new entries, but not entries that only moved onto the page", () => {
  const before = [entry("a", { x: 1, y: [1], gone: 1 }), entry("b", { x: 1 })];
  const after = [entry("a", { x: 2, y: [1] }), entry("b", { x: 1 }), entry("c", { x: 1 }), entry("d", { x: 1 })];
  expect(marksBetween(before, after, new Set(["a", "b", "c"]))).toEqual(
    new Map([
      ["a", { attributes: ["x", "gone"], isNew: false }],
      ["c", { attributes: ["x"], isNew: true }],
    ]),
  );
});
