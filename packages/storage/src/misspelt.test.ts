import { expect, test } from "vitest";
import { misspelt } from "./misspelt.js";

const keys = ["type", "url", "origin", "bindaddress", "changelog_max_age"];

test.each([
  ["tpye", "type"],
  ["Type", "type"],
  ["ur", "url"],
  ["urll", "url"],
  ["bind_address", "bindaddress"],
  ["changelog-max-age", "changelog_max_age"],
  ["orgin", "origin"],
  ["colour", undefined],
  ["", undefined],
  ["x".repeat(10_000), undefined],
])("given the unknown key %s, suggests the key %s", (typed, expected) => {
  expect(misspelt(typed, keys)).toBe(expected);
});

test("suggests the more similar of two candidate keys", () => {
  expect(misspelt("partner_crt", ["supplier_cert", "partner_cert"])).toBe("partner_cert");
});
