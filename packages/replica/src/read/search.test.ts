import { expect, test } from "vitest";
import { searchTest } from "./search.js";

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
