import { expect, it } from "vitest";
import { adviceIn, offerDatePatterns, withoutFlags } from "./import-advice.js";
import { importCommand, withRemedy } from "./import-choices.js";

const commandsFor = (...lines: readonly string[]): readonly string[] =>
  adviceIn(lines.join("\n")).offers.map(({ choices }) =>
    importCommand("a.csv", withRemedy([["kind", "tea"]], choices), "").replace("concordat import a.csv ", ""),
  );

it("converts the flags that an error's remedy suggests into import options", () => {
  const remedy = [
    "To create the new entries like the others:  --kind product --area 'all shops'",
    "To create them as they are in the file:  --no-kind --no-area",
    "To keep the types, correct the file. To store strings instead:  --text price --text stock",
    "To skip those lines:  --columns 'first name,age'",
    "To read it as 1.25:  --decimal point",
  ];
  const { offers, sentences } = adviceIn(remedy.join("\n"));
  expect(offers[0]?.label).toBe("Create the new entries like the others");
  expect(offers[2]?.label).toBe("Store strings instead");
  expect(sentences).toEqual(["To keep the types, correct the file."]);
  expect(commandsFor(...remedy)).toEqual([
    "--kind product --area 'all shops'",
    "--no-kind --no-area",
    "--kind tea --text price --text stock",
    "--kind tea --columns 'first name,age'",
    "--kind tea --decimal point",
  ]);
});

it("offers each flag in a sentence separately", () => {
  expect(
    commandsFor(
      "Add --decimal comma or --decimal point, or import the column as strings with --text price.",
      `Either read it as empty with --null 'unit price=n/a', or correct the cell.`,
      "If the object's properties are the attributes, add --bare. If the entries are in its array, add --rows a.b instead.",
    ).map((command) => command.replace("--kind tea ", "")),
  ).toEqual(["--decimal comma", "--decimal point", "--text price", "--null 'unit price=n/a'", "--bare", "--rows a.b"]);
});

it.each([
  "If the rows are a different kind of entry:  --kind NAME",
  "Keep only one line for each sku, or repeat --key for each column that identifies a row.",
  "Name the zone in which the times were recorded, as in --time-zone Europe/Zurich or --time-zone UTC.",
  "To convert the dates, give their pattern, such as DD/MM/YYYY:  --date issued=PATTERN",
  "To start over, undo the earlier import with --undo or delete its entries.",
  "Correct the cell, or the pattern in --date.",
])("offers no example or placeholder as a button: %s", (remedy) => {
  const { offers, sentences, open } = adviceIn(remedy);
  expect(offers).toEqual([]);
  expect(open).not.toEqual([]);
  expect(sentences.join()).not.toContain("--");
});

it("keeps the words that follow a flag, and a cell that looks like a flag", () => {
  expect(withoutFlags('--columns lists 2 columns, but line 2 has "--kind"')).toBe(
    '“Column names” lists 2 columns, but line 2 has "--kind"',
  );
});

it("neither changes nor offers a flag inside a quoted cell", () => {
  const remedy = 'Correct the cell "run it with --replace or --key sku".';
  expect(adviceIn(remedy)).toEqual({ sentences: [remedy], offers: [], open: [] });
});

it("offers only the date patterns that fit a cell", () => {
  const patternsFor = (cell: string) => offerDatePatterns("due", cell).map(({ choices }) => choices[0]?.[1]);
  expect(patternsFor("24.12.2026")).toEqual(["due=DD.MM.YYYY"]);
  expect(patternsFor("3/4/2026 10:00")).toEqual(["due=DD/MM/YYYY", "due=MM/DD/YYYY"]);
  expect(patternsFor("20261224")).toEqual(["due=YYYYMMDD"]);
  expect(patternsFor("soon")).toEqual([]);
});
