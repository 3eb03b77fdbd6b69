import * as fc from "fast-check";
import { afterEach, expect, test } from "vitest";
import { WRITE_PLANS } from "../runtime/write-plans.js";
import { runRandomWrites } from "../testing/random-writes.js";

afterEach(() => {
  WRITE_PLANS.areEnabled = true;
});

/** A case has 64 transactions, so this property uses a fifth of the usual number of cases. */
const RUNS = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 5);

test("writes and pulls have the same outcomes and store the same rows with and without plans", {
  timeout: RUNS * 10_000,
}, async () => {
  const codes = new Set<string | undefined>();
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.integer())), async (seed) => {
      WRITE_PLANS.areEnabled = true;
      const planned = await runRandomWrites(seed);
      WRITE_PLANS.areEnabled = false;
      const general = await runRandomWrites(seed);
      expect(planned).toEqual(general);
      expect(general.problems).toEqual([]);
      for (const outcome of general.outcomes) codes.add(outcome.split(" ")[0]);
    }),
    // In the first example, the two runs number the servers in a different order. In the second, a site creates a
    // deleted entry again, and gives it away in the same commit.
    { numRuns: RUNS + 2, examples: [[843_199_306], [-186_678_118]] },
  );
  for (const code of ["committed", "invalid_change", "entry_invalid", "unique_violation", "area_not_writable"])
    expect(codes).toContain(code);
});
