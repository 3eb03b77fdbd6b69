import { expect, test } from "vitest";
import { runSeed } from "../testing/hostile/run-seed.js";

const SEEDS = Array.from({ length: 150 }, (_, index) => index + 1);

test.each(SEEDS)("seed %i: forged requests harm neither the node nor the other user", async (seed) => {
  expect(await runSeed(seed)).toBeUndefined();
});
