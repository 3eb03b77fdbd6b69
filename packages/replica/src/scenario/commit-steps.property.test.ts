import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { COMMIT_STEPS } from "../batch/commit-step.js";
import { runRandomWrites } from "../testing/random-writes.js";

/** A case has 64 transactions, so this property uses a fifth of the usual number of cases. */
const RUNS = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 5);

test("writes and pulls have the same outcomes and store the same rows with and without skipping steps", {
  timeout: RUNS * 10_000,
}, async () => {
  const usual = COMMIT_STEPS.mode;
  onTestFinished(() => {
    COMMIT_STEPS.mode = usual;
  });
  const codes = new Set<string | undefined>();
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.integer())), async (seed) => {
      COMMIT_STEPS.mode = "skip";
      const skipping = await runRandomWrites(seed, true);
      COMMIT_STEPS.mode = "all";
      const complete = await runRandomWrites(seed, true);
      expect(skipping).toEqual(complete);
      expect(complete.problems).toEqual([]);
      for (const outcome of complete.outcomes) codes.add(outcome.split(" ")[0]);
    }),
    { numRuns: RUNS },
  );
  for (const code of ["committed", "invalid_change", "entry_invalid", "unique_violation", "area_not_writable"])
    expect(codes).toContain(code);
});
