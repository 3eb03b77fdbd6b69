import { expect, it } from "vitest";
import { textOfFile } from "../testing/repository-files.js";

it("the glossary lists each term once, in alphabetical order", () => {
  const tables = [...textOfFile("docs/reference/glossary.md").matchAll(/(?:^\| \*\*.*\n)+/gm)];
  expect(tables).not.toEqual([]);
  for (const [rows] of tables) {
    const terms = [...rows.matchAll(/^\| (.*?) \|/gm)].map(([, cell = ""]) => cell.replaceAll("*", "").toLowerCase());
    expect(terms).toEqual([...new Set(terms)].sort());
  }
});
