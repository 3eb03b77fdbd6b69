import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runDrawnStreams } from "../testing/drawn-streams.js";
import { withLimits } from "../testing/with-limits.js";

/** A case plays 40 streams twice, so this property uses a fifth of the usual number of cases. */
const RUNS = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 5);

test("a shared commit gives the result of applying its streams one after another", {
  timeout: RUNS * 10_000,
}, async () => {
  let savedCommits = 0;
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.integer())), async (seed) => {
      const shared = await runDrawnStreams(seed);
      const separate = await withLimits({ sharingStreamEntriesMax: -1 }, () => runDrawnStreams(seed, shared.orders));
      for (const [round, result] of shared.results.entries())
        expect(result, `round ${round}`).toEqual(separate.results[round]);
      expect(shared.problems).toEqual([]);
      savedCommits += separate.commits - shared.commits;
    }),
    { numRuns: RUNS },
  );
  expect(savedCommits).toBeGreaterThan(RUNS);
});
