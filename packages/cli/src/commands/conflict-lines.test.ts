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

it("lists conflicts on a terminal with their age and the values that won and lost", () => {
  expect(conflictListLines(CAUSES, TERMINAL, NOW_MS)).toEqual([
    "KIND       AGE    ID",
    `overwrite  3 min  overwrite.${UUID}.title`,
    '  title: kept "Tea", lost "Coffee"',
    "overwrite  3 min  second-cause",
    `  2 conflicts, starting with: name: kept "Tea", lost "${"x".repeat(28)}…`,
  ]);
});

it("lists conflicts to a pipe with one line per cause and exact times", () => {
  expect(conflictListLines(CAUSES, PIPE, NOW_MS).map((line) => line.split(/ {2,}/))).toEqual([
    ["KIND", "LOST AT", "ID"],
    ["overwrite", WRITTEN_AT, `overwrite.${UUID}.title`],
    ["overwrite", WRITTEN_AT, "second-cause", "2 conflicts"],
  ]);
});

it("shows both sides of a conflict within 100 columns", () => {
  const lines = conflictLines(overwrite("title"), TERMINAL);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
  expect(lines).toContain('  value: "Coffee"');
});
