import { expect, it } from "vitest";
import { runSeed } from "./run-seed.js";

// The mutants in scripts/mutants/strict-profile.mjs pass their seeds and their profile in these variables.
const seeds = (process.env.CONCORDAT_STRICT_SEEDS ?? "1").split(",").map(Number);
const fixed = process.env.CONCORDAT_STRICT_AREAS !== "moving";

it("the strict profile passes its seeds", { timeout: seeds.length * 120_000 }, async () => {
  for (const seed of seeds) {
    const { failure } = await runSeed(seed, { overrides: { strict: true, fixed } });
    expect(failure, `Seed ${seed}: ${failure?.rule}`).toBeUndefined();
  }
});
