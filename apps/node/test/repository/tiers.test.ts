import { expect, it, onTestFinished, vi } from "vitest";

const scripts = new URL("../../../../scripts/tiers/", import.meta.url);
const { testFiles, tierOf, unusedPatterns } = await import(new URL("test-files.mjs", scripts).href);
const { missingProgramsNotice } = await import(new URL("missing-programs.mjs", scripts).href);
const files: string[] = testFiles();

it("scripts/tiers/tier-rules.mjs assigns every test file to a tier, and has no unused pattern", () => {
  expect(files.filter((file) => tierOf(file) === undefined)).toEqual([]);
  expect(unusedPatterns(files)).toEqual([]);
});

it.each(["scripts/pack.test.ts", "apps/new/test/start.test.ts", "packages/crdt/src/ruv.spec.ts"])(
  "%s would belong to no tier",
  (file) => expect(tierOf(file)).toBeUndefined(),
);

it("a tier names the programs that it lacks, and the quick tier needs none", () => {
  vi.stubEnv("PATH", "");
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(missingProgramsNotice("browser")).toContain("firefox-esr");
  expect(missingProgramsNotice("quick")).toBe("");
});
