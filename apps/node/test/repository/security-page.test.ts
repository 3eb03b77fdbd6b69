import { expect, it } from "vitest";
import { REPOSITORY_FILES, textOfFile } from "../testing/repository-files.js";

it("every threat on the security page references an existing test file", () => {
  const tables = textOfFile("docs/security.md").matchAll(/^\| Threat \|.*\n.*\n((?:\|.*\n)+)/gim);
  const rows = [...tables].flatMap(([, body = ""]) => body.trim().split("\n"));
  expect(rows.length).toBeGreaterThan(30);
  const testOf = (row: string): string => /`([^`]+\.test\.ts)` \|$/.exec(row)?.[1] ?? "";
  expect(rows.filter((row) => !REPOSITORY_FILES.includes(testOf(row)))).toEqual([]);
});
