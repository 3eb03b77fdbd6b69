import { spawnSync } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";

interface Report {
  readonly testResults: readonly { readonly assertionResults: readonly { readonly title: string }[] }[];
}

interface Summary {
  readonly text: string;
  readonly isRefused: boolean;
}

const root = new URL("../../../../", import.meta.url);
const {
  reportOf,
  summaryOf,
}: { reportOf: (file: string) => Report | undefined; summaryOf: (reports: readonly unknown[]) => Summary } =
  await import(new URL("scripts/lib/test-report.mjs", root).href);

const TESTS = `
import { expect, it } from "vitest";
let runs = 0;
it("sound", () => {});
it.skip("needs a server", () => {});
it("broken", () => expect(1).toBe(2));
it.each(["a", "b", "c", "d"])("unlucky %s", (name) => {
  runs += 1;
  if (runs % 2 === 1) throw new Error(name + " was late");
});
`;

let folder = "";
let report: Report;

/** Runs the sample tests with one retry, and reads vitest's report. */
beforeAll(async () => {
  // Use a folder inside the test directory, so that the file can resolve vitest.
  folder = await mkdtemp(fileURLToPath(new URL(".report-", import.meta.url)));
  const json = join(folder, "report.json");
  await writeFile(join(folder, "some.test.js"), TESTS);
  await writeFile(join(folder, "vitest.config.js"), "export default {};");
  const vitest = fileURLToPath(new URL("node_modules/vitest/vitest.mjs", root));
  const options = ["run", "--retry=1", "--reporter=json", `--outputFile.json=${json}`];
  const { stderr } = spawnSync(process.execPath, [vitest, ...options], { cwd: folder, encoding: "utf8" });
  const found = reportOf(json);
  if (found === undefined) throw new Error(stderr);
  report = found;
});

afterAll(() => rm(folder, { recursive: true, force: true }));

/** Returns the report without the test that has this title. */
const without = (title: string): Report => ({
  ...report,
  testResults: report.testResults.map((file) => ({
    ...file,
    assertionResults: file.assertionResults.filter((test) => test.title !== title),
  })),
});

it("the summary lists each failed test, and each test that passed on retry with its first error", () => {
  const { text } = summaryOf([undefined, report]);
  for (const name of ["a", "b", "c", "d"])
    expect(text).toMatch(
      new RegExp(`\nPASSED ONLY ON THE SECOND ATTEMPT apps/node/test/\\S+: unlucky ${name}\nError: ${name} was late\n`),
    );
  expect(text).toMatch(/\nFAILED apps\/node\/test\/\S+: broken\nAssertionError: expected 1 to be 2/);
  expect(text).not.toContain("sound");
  expect(text).toMatch(/\n5 passed, 4 of them only on the second attempt, 1 failed, 1 skipped\n$/);
  expect(text).toMatch(/\nSKIPPED in apps\/node\/test\/\S+: needs a server\n/);
});

it("the summary marks a run as failed if more than three tests needed a retry", () => {
  const refusal = "FAILED: more than 3 tests needed a second attempt";
  expect(summaryOf([report])).toEqual({ isRefused: true, text: expect.stringContaining(refusal) });
  expect(summaryOf([without("unlucky a")])).toEqual({ isRefused: false, text: expect.not.stringContaining(refusal) });
});
