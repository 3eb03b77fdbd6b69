import { expect, it } from "vitest";
import { allSteps, runSeed } from "./run-seed.js";

it.each([1, 2])("nurses with rules and keys keep their work through a restore, with seed %i", async (seed) => {
  const overrides = { care: true, encrypted: true };
  const { events, failure } = await runSeed(seed, { steps: allSteps(overrides).slice(0, 80), overrides });
  expect(failure, failure?.message).toBeUndefined();
  expect(events.counts.get("care: offline writes to entries that the rule does not cover")).toBeGreaterThan(0);
  expect(events.counts.get("encryption: keys from the start")).toBeGreaterThan(0);
});
