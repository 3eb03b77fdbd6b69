import { expect, it } from "vitest";
import { splitFields } from "./field-changes.js";

it("treats a key that a change both removes and sets as set", () => {
  expect(splitFields({ merge: "map", set: { a: 1 }, remove: ["a", "b"], seen: {} }, undefined)).toMatchObject([
    { key: "a", change: { set: { a: 1 }, remove: [] } },
    { key: "b", change: { remove: ["b"] } },
  ]);
});
