import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";

const scripts = new URL("../../../../scripts/suites/", import.meta.url);
const { isInCiSample, testFiles, suiteOf, unusedPatterns } = await import(new URL("test-files.mjs", scripts).href);
const { missingProgramsNotice } = await import(new URL("missing-programs.mjs", scripts).href);
const { SUITES } = await import(new URL("suite-rules.mjs", scripts).href);
const { RELEASE_PARTS } = await import(new URL("release-parts.mjs", scripts).href);
const { runParts } = await import(new URL("run-parts.mjs", scripts).href);
const { planCampaign } = await import(new URL("../campaigns/plan-campaign.mjs", scripts).href);
const files: string[] = testFiles();

it("scripts/suites/suite-rules.mjs assigns every test file to a suite, and has no unused pattern", () => {
  expect(files.filter((file) => suiteOf(file) === undefined)).toEqual([]);
  expect(unusedPatterns(files)).toEqual([]);
});

it.each(["scripts/pack.test.ts", "apps/new/test/start.test.ts", "packages/crdt/src/ruv.spec.ts"])(
  "%s would belong to no suite",
  (file) => expect(suiteOf(file)).toBeUndefined(),
);

it("a suite names the programs that it lacks, and the quick suite needs none", () => {
  vi.stubEnv("PATH", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(missingProgramsNotice("browser")).toContain("firefox-esr");
  expect(missingProgramsNotice("quick")).toBe("");
});

it("CI runs at least one file of every suite", () => {
  expect(new Set(files.filter(isInCiSample).map(suiteOf))).toEqual(new Set(SUITES));
});

it("every test file belongs to a part of the release check", () => {
  const commands = Object.values<string[]>(RELEASE_PARTS).map((words) => words.join(" "));
  expect(files.filter((file) => !commands.includes(`test.mjs ${suiteOf(file)}`))).toEqual([]);
});

it("every mutant belongs to a part of the release check", async () => {
  const folder = new URL("../mutants/", scripts);
  const lists = await Promise.all(
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => /\.m?[jt]s$/.test(file))
      .map((file) => import(new URL(file, folder).href)),
  );
  const names = lists.flatMap(({ mutants }) => mutants).map(({ name }) => name);
  const { script } = planCampaign(RELEASE_PARTS.mutants.slice(1));
  const listed = execFileSync(process.execPath, [...script, "--list"], {
    cwd: new URL("../..", scripts),
    encoding: "utf8",
  });
  expect(listed.trim().split("\n")).toEqual(names);
});

it("the release check continues after a failure, and names the failed part", () => {
  const silenced = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => silenced.mockRestore());
  const sound = { name: "sound", args: ["--eval", "0"] };
  const { exitCode, summary } = runParts([{ name: "broken", args: ["--eval", "process.exit(3)"] }, sound]);
  expect(exitCode).toBe(1);
  expect(summary).toMatch(/broken +FAILED +\d+ s\nsound +passed.*-- broken\n$/s);
  expect(runParts([sound]).exitCode).toBe(0);
});

it("campaigns share the flags for the first seed and the count", () => {
  const plan = (line: string) => planCampaign(line.split(" "));
  expect(plan("simulator --first 7 --nodes 4 --count=3").script.slice(1).join(" ")).toBe(
    "--from 7 --seeds 3 --nodes 4",
  );
  expect(plan("application --seed 7 --trace").script.slice(2).join(" ")).toBe("--seed 7 --trace");
  expect(plan("bridge --first 7 --count 3").env).toEqual({ CONCORDAT_BRIDGE_SEEDS: "7-9" });
  expect(plan("shops --seed 7 --faults kill").env).toMatchObject({
    CONCORDAT_CHAOS_RUNS: 1,
    CONCORDAT_CHAOS_FAULTS: "kill",
  });
});

it.each([
  ["shop", "Unknown campaign"],
  ["shops --runs 3", "--runs"],
  ["strict --count 0", "at least 1"],
  ["strict --first x", "must be an integer"],
  ["strict --seed 1 --count 2", "replays one seed"],
  ["mutants --count 2", "takes no --count"],
  ["sizes --first 2", "takes no --first"],
])("rejects the campaign %s", (line, message) => expect(() => planCampaign(line.split(" "))).toThrow(message));
