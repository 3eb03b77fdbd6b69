import type { ConflictJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { conflictLines, conflictListLines } from "./conflict-lines.js";

const UUID = "3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
const WRITTEN_AT = "2026-06-01T12:00:00.000000Z";
const NOW_MS = Date.parse(WRITTEN_AT) + 180_000;

const plain = (text: string): string => text;
const PIPE = { bold: plain, dim: plain, good: plain, bad: plain };
const TERMINAL = { ...PIPE, width: 100 };

const overwrite = (attribute: string, lost = "Coffee"): ConflictJson => ({
  id: `overwrite.${UUID}.${attribute}`,
  kind: "overwrite",
  uuid: UUID,
  attribute,
  message: "The later write won.",
  winner: { uuid: UUID, server: UUID, writtenAt: WRITTEN_AT, value: "Tea" },
  losers: [{ uuid: UUID, server: UUID, writtenAt: WRITTEN_AT, value: lost }],
  resolutions: ["keep-winner", "keep-loser"],
});

const CAUSES = new Map([
  ["first-cause", [overwrite("title")]],
  ["second-cause", [overwrite("name", "x".repeat(500)), overwrite("note")]],
]);

const NAMES = new Map([[UUID, "Menu"]]);

it("prints one line per conflict on a terminal, with the entry's name and the values", () => {
  expect(conflictListLines(CAUSES, { ...PIPE, width: 80 }, NOW_MS, NAMES)).toEqual([
    "AGE    ID                        WHAT",
    '3 min  overwrite.3f2b8c1e.title  Menu: kept "Tea", lost "Coffee"',
    `3 min  second-cause              2 conflicts, first Menu: kept "Tea", lost "xxx…`,
  ]);
});

it("prints complete IDs if their short forms are the same", () => {
  const other = { ...overwrite("title"), id: `overwrite.${UUID.replace(/b$/, "c")}.title` };
  const lines = conflictListLines(new Map([...CAUSES, ["third-cause", [other]]]), TERMINAL, NOW_MS);
  expect(lines.at(-1)).toContain(other.id);
});

it("prints one line per cause, with exact times, when the output is piped", () => {
  expect(conflictListLines(CAUSES, PIPE, NOW_MS, NAMES).map((line) => line.split(/ {2,}/))).toEqual([
    ["KIND", "LOST AT", "ID", "WHAT"],
    ["overwrite", WRITTEN_AT, `overwrite.${UUID}.title`, 'Menu: kept "Tea", lost "Coffee"'],
    ["overwrite", WRITTEN_AT, "second-cause", expect.stringMatching(/^2 conflicts/)],
  ]);
});

it("shows both sides of a conflict within 100 columns", () => {
  const lines = conflictLines(overwrite("title"), TERMINAL);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
  expect(lines).toContain('  value: "Coffee"');
});
