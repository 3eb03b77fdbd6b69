import { spawnSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";

const root = new URL("../../../../", import.meta.url);
const { reportOf, summaryOf } = await import(new URL("scripts/lib/test-report.mjs", root).href);

const TESTS = `
import { expect, it } from "vitest";
it("sound", () => {});
it.skip("needs a server", () => {});
it("broken", () => expect(1).toBe(2));
`;

let folder = "";
let report: unknown;

/** Runs the sample tests, and reads vitest's report. */
beforeAll(async () => {
  // Use a folder inside the test directory, so that the file can resolve vitest.
  folder = await mkdtemp(fileURLToPath(new URL(".report-", import.meta.url)));
  const json = join(folder, "report.json");
  await writeFile(join(folder, "some.test.js"), TESTS);
  await writeFile(join(folder, "vitest.config.js"), "export default {};");
  const vitest = fileURLToPath(new URL("node_modules/vitest/vitest.mjs", root));
  const options = ["run", "--reporter=json", `--outputFile.json=${json}`];
  const { stderr } = spawnSync(process.execPath, [vitest, ...options], { cwd: folder, encoding: "utf8" });
  const found = reportOf(json);
  if (found === undefined) throw new Error(stderr);
  report = found;
});

afterAll(() => rm(folder, { recursive: true, force: true }));

it("the summary lists the failed tests with their errors, the skipped tests and the totals", () => {
  const text = summaryOf([undefined, report]);
  expect(text).toMatch(/\nFAILED apps\/node\/test\/\S+: broken\nAssertionError: expected 1 to be 2/);
  expect(text).not.toContain("sound");
  expect(text).toMatch(/\n1 passed, 1 failed, 1 skipped\n$/);
  expect(text).toMatch(/\nSKIPPED in apps\/node\/test\/\S+: needs a server\n/);
});
