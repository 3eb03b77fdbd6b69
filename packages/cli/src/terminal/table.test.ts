import { expect, it } from "vitest";
import { fittedTable, formatTable, truncated } from "./table.js";

const ROWS = [
  ["ORIGIN", "STATE", "PULLS FROM"],
  ["repl://a:8444", "up", "b:8444, c:8444, d:8444, e:8444"],
  ["repl://b:8444", "unreachable", ""],
];

it("omits columns and truncates lines only on a terminal", () => {
  const rows = [...ROWS, ["repl://c:8444", "up", "x".repeat(100)]];
  expect(fittedTable(rows, ["STATE"])).toEqual(formatTable(rows));
  const lines = fittedTable(rows, ["STATE"], 80);
  expect(lines[0]).toBe("ORIGIN         PULLS FROM");
  expect(lines.at(-1)).toBe(`repl://c:8444  ${"x".repeat(64)}…`);
});

it("keeps each row on one line if the table fits or no width is given", () => {
  const lines = [
    "ORIGIN         STATE        PULLS FROM",
    "repl://a:8444  up           b:8444, c:8444, d:8444, e:8444",
    "repl://b:8444  unreachable",
  ];
  expect(formatTable(ROWS)).toEqual(lines);
  expect(formatTable(ROWS, 58)).toEqual(lines);
});

it("moves columns that do not fit below their rows, and wraps them", () => {
  expect(formatTable(ROWS, 32)).toEqual([
    "ORIGIN         STATE",
    "repl://a:8444  up",
    "  pulls from: b:8444, c:8444,",
    "    d:8444, e:8444",
    "repl://b:8444  unreachable",
  ]);
});

it("fits a table into any width that can hold its longest word, without dropping any text", () => {
  for (let width = 20; width < 60; width += 1) {
    const lines = formatTable(ROWS, width);
    expect(lines.filter((line) => line.length > width)).toEqual([]);
    const words = lines.join(" ").split(/ +/);
    expect(words).toEqual(
      expect.arrayContaining(
        ROWS.slice(1)
          .join(" ")
          .replace(/,(?! )/g, " ")
          .trim()
          .split(/ +/),
      ),
    );
  }
});

it("does not split a surrogate pair when it shortens text", () => {
  expect(truncated("ab😀cd", 4)).toBe("ab…");
  expect(truncated("ab😀cd", 6)).toBe("ab😀cd");
});
