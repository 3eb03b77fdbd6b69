import { expect, test } from "vitest";
import { runSeed } from "../testing/counters/run-seed.js";

const SEEDS = [1, 2, 3, 4, 6, 21, 40, 175_001_030];

test.each(SEEDS)("seed %i: every node's stock equals the ledger", async (seed) => {
  expect(await runSeed(seed)).toBeUndefined();
});

test("a site's sales stay visible after its stocktake of a restored entry", async () => {
  expect(await runSeed(175_700_391)).toBeUndefined();
});

test("a site's sales stay visible after its hub has concurrently removed the counter of a restored entry", async () => {
  expect(await runSeed(175_721_364)).toBeUndefined();
});
