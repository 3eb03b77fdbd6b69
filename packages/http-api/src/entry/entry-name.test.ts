import { expect, it } from "vitest";
import { nameAttributeOf } from "./entry-name.js";

it("prefers an attribute such as title as the display name, then a unique attribute, then the first string", () => {
  const declared = { state: {}, code: { unique: true } };
  expect(nameAttributeOf({ colour: "red", state: "open", code: 7, title: "Tea" }, declared)).toBe("title");
  expect(nameAttributeOf({ colour: "red", state: "open", code: 7 }, declared)).toBe("code");
  expect(nameAttributeOf({ colour: "red", state: "open" }, declared)).toBe("state");
});

it("does not use a kind, reference, timestamp, number or blank string as an entry's display name", () => {
  const product = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
  expect(nameAttributeOf({ kind: "line", product, at: "2026-03-05T09:00:00Z", price: 5, name: " " })).toBeUndefined();
});
