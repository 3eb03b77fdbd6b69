import { expect, it } from "vitest";
import { importAction, importCommand, remediesIn, withChoice, withRemedy } from "./import-choices.js";

it("converts the flags that an error's remedy suggests into import options", () => {
  const remedy = [
    'To create the new entries like the others:  --kind product --area "all shops"',
    "To create them as they are in the file:  --no-kind --no-area",
    "To keep the types, correct the file. To store strings instead:  --text price --text stock",
    "If the rows are a different kind of entry:  --kind NAME",
  ];
  const [scoped, bare, texts, advice] = remediesIn(remedy.join("\n"));
  expect([scoped?.words, texts?.words]).toEqual(["Create the new entries like the others", "Store strings instead"]);
  expect(advice).toEqual({ words: remedy[3] });
  const commands = [scoped, bare, texts].map((one) =>
    importCommand("a.csv", withRemedy([["kind", "tea"]], one?.choices ?? []), ""),
  );
  expect(commands).toEqual([
    "concordat import a.csv --kind product --area 'all shops'",
    "concordat import a.csv --no-kind --no-area",
    "concordat import a.csv --kind tea --text price --text stock",
  ]);
});

it("removes the flags that conflict with a newly chosen flag", () => {
  expect(withChoice([["no-key", "true"]], "key", "sku")).toEqual([["key", "sku"]]);
  expect(withChoice([["restart", "true"]], "key", "")).toEqual([]);
});

it("the button's label warns when an import replaces values", () => {
  expect([0, 2].flatMap((created) => [0, 1].map((updated) => importAction({ created, updated })))).toEqual([
    undefined,
    "Replace values in 1 entry",
    "Create 2 entries",
    "Create 2 and replace values in 1 entry",
  ]);
});
