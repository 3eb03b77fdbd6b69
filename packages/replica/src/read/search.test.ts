import { expect, test } from "vitest";
import type { Entry } from "../api/entry.js";
import { NO_SCOPE, type SearchOptions, searchAmongAll, searchTest } from "./search.js";

test.each([
  ["Κώστας", "Κωσ"],
  ["Κώστας", "ΚΩΣΤΑΣ"],
  ["O’Brien", "O'Brien"],
  ["D'Souza", "d’souza"],
  ["Oʼahu", "o’ahu"],
])("the name %s matches the search term %s", (name, search) => {
  expect(searchTest(search)({ name })).toBe(true);
});

/** The numbering systems of this runtime that have ten decimal digits, such as Devanagari and Thai. */
const NUMBERS = Intl.supportedValuesOf("numberingSystem")
  .map((numberingSystem) => new Intl.NumberFormat("en", { numberingSystem, useGrouping: false }).format(9_876_543_210))
  .filter((number) => /^\p{Nd}+$/u.test(number));

test("a number matches in the digits of every script, in both directions", () => {
  expect(NUMBERS.length).toBeGreaterThan(60);
  const isMissed = (number: string): boolean =>
    !searchTest(number)({ name: "House 9876543210" }) ||
    !searchTest(number)({ count: 9_876_543_210 }) ||
    !searchTest("9876543210")({ name: `House ${number}` }) ||
    !searchTest("९८७६५४३२१०")({ name: number });
  expect(NUMBERS.filter(isMissed)).toEqual([]);
  expect(NUMBERS.filter((number) => searchTest("0123")({ name: number }))).toEqual([]);
});

test.each([
  ["B-४0٧2", "b-4072"],
  [1234.5, "१,२३४.५०"],
  [1234.5, "١٬٢٣٤٫٥٠"],
  ["١٢٫٥", "12.5"],
])("the value %s matches the search term %s", (value, search) => {
  expect(searchTest(search)({ value })).toBe(true);
});

test.each([
  ["Anna Berg", "Berg, Anna"],
  ["Anna Berg", "Berg A."],
  ["Anna Lena Berg", "Anna-Lena"],
  ["Lindenstraße 4", "Lindenstr. 4"],
  ["Syrup 250 ml", "250ml"],
  ["Syrup 250ml", "250 ml"],
  ["Köhler", "Koehler"],
  ["Koehler", "Köhler"],
  ["Ko\u0308hler", "koehler"],
  ["Århus", "aarhus"],
  ["東京都庁", "京都"],
])("%s is found by the spelling %s", (name, search) => {
  expect(searchTest(search)({ name })).toBe(true);
});

test.each([
  [{ name: "Jonas" }, "Joe"],
  [{ name: "25 ml" }, "2.5"],
  [{ name: "C sharp" }, "C#"],
  [{ balance: 12 }, "-12"],
  [{ name: "Who?" }, "?"],
  [{ home: { street: "Elm" } }, "street"],
  [{ area: "north" }, "north"],
])("%j is not found by %s", (attributes, search) => {
  expect(searchTest(search)(attributes)).toBe(false);
});

const rankedNames = (options: SearchOptions, names: readonly string[]): string[] => {
  const search = searchAmongAll(options, NO_SCOPE);
  const entries = names
    .map((name) => ({ attributes: { name } }) as unknown as Entry)
    .filter((one) => search.matches(one));
  return entries
    .sort((one, other) => search.rankOf(one) - search.rankOf(other))
    .map((one) => String(one.attributes.name));
};

test("a whole value ranks before a word, a prefix, a part of a word and a typo", () => {
  const names = ["Rose", "Rose water", "Rosemary", "Primrose", "Rise"];
  expect(rankedNames({ search: "rose", typos: true }, names.toReversed())).toEqual(names);
  expect(rankedNames({ search: "rose" }, names)).not.toContain("Rise");
});

test.each([
  ["lavnder", ["Lavender"]],
  ["alvender", ["Lavender"]],
  ["lawendar", ["Lavender"]],
  ["lawndar", []],
  ["oul", []],
  ["oil 251", []],
  ["lavender251", []],
])("with typos, %s finds %j", (search, found) => {
  expect(rankedNames({ search, typos: true }, ["Lavender", "Oil 250"])).toEqual(found);
});
