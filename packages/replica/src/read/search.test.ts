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
