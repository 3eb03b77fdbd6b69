import { expect, it } from "vitest";
import { importAction, withChoice } from "./import-choices.js";

it("removes the flags that conflict with a newly chosen flag", () => {
  expect(withChoice([["no-key", "true"]], "key", "sku")).toEqual([["key", "sku"]]);
  expect(withChoice([["restart", "true"]], "key", "")).toEqual([]);
  const keeping = withChoice([["keep-changes", "true"]], "update", "price");
  expect(keeping).toHaveLength(2);
  expect(withChoice(keeping, "replace", "true")).toEqual([["replace", "true"]]);
});

it("the button's label warns when an import replaces values", () => {
  expect([0, 2].flatMap((created) => [0, 1].map((updated) => importAction({ created, updated })))).toEqual([
    undefined,
    "Replace values in 1 entry",
    "Create 2 entries",
    "Create 2 and replace values in 1 entry",
  ]);
});
