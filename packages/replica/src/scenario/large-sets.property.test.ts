import type { EntryState } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, expectTypeOf, test } from "vitest";
import type { CheckedEntry } from "../constraint/checked-entry.js";
import { compareHistory } from "../testing/large-sets/compare-history.js";

const RUNS = fc.readConfigureGlobal().numRuns ?? 100;

test("changes to large sets and maps have the same outcomes and store the same rows with and without excerpts", {
  timeout: 60_000 + RUNS * 10_000,
}, async () => {
  await fc.assert(
    fc.property(fc.noShrink(fc.noBias(fc.integer())), async (seed) => {
      expect(await compareHistory(seed)).toBeUndefined();
    }),
  );
});

test("the type checker rejects an excerpt where an entry is stored", () => {
  expectTypeOf<CheckedEntry>().not.toExtend<EntryState>();
});
