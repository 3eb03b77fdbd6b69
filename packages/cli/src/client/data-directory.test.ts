import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { isDataDirectory } from "./data-directory.js";

it.each([
  { what: "an empty directory", files: [], expected: true },
  { what: "a cold spare that has only the issuer's keys", files: ["issuer-keys.json"], expected: true },
  { what: "the directory of a daemon", files: ["issuer-keys.json", "server.toml"], expected: false },
  { what: "a directory with unrelated files", files: ["package.json"], expected: false },
])("isDataDirectory returns $expected for $what", async ({ expected, files }) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  for (const file of files) await writeFile(join(directory, file), "");
  expect(isDataDirectory(directory)).toBe(expected);
});
