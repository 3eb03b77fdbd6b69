import { expect, test } from "vitest";
import { type SimulationOptions, shrinkSchedule, simulate } from "./index.js";

/** Options with a check that fails if any entry has no title. */
const INTOLERANT: SimulationOptions = {
  seed: 2,
  steps: 100,
  check: async (replicas) => {
    for (const replica of replicas) {
      for await (const { attributes } of replica.entries()) if (!("title" in attributes)) throw new Error("no title");
    }
  },
};

test("shrinks a failing schedule to a short one that still fails when it is replayed", async () => {
  const outcome = await simulate(INTOLERANT);
  if (outcome.kind !== "violation") throw new Error("nothing was broken");
  const shortest = await shrinkSchedule(INTOLERANT, outcome);
  expect(shortest).toMatchObject({ checker: "check", message: "no title" });
  // One action creates the entry and another removes its title. Any other actions remain only to preserve the sequence
  // of random numbers.
  expect(shortest.actions.length).toBeLessThanOrEqual(5);
  expect(outcome.actions.length).toBeGreaterThan(10);
  const replayed = await simulate({ ...INTOLERANT, actions: shortest.actions });
  expect(replayed).toMatchObject({ kind: "violation", checker: "check", traceHash: shortest.traceHash });
});
