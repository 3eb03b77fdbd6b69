import { expect, test } from "vitest";
import { type SimulationOptions, simulate } from "./index.js";

const run = async (options: SimulationOptions) => {
  const outcome = await simulate(options);
  expect(outcome.kind === "violation" ? `${outcome.checker}: ${outcome.message}` : "converged").toBe("converged");
  return outcome;
};

test("the same seed produces the same trace, and a different seed produces a different trace", async () => {
  const hashes = [];
  for (const seed of [7, 7, 8]) hashes.push((await run({ seed, steps: 300 })).traceHash);
  expect(hashes[0]).toBe(hashes[1]);
  expect(hashes[2]).not.toBe(hashes[0]);
});

test("the schedule that a run returns can be replayed", async () => {
  const first = await run({ seed: 21, steps: 300 });
  const again = await run({ seed: 21, actions: first.actions });
  expect(again.changes).toBe(first.changes);
  expect((await run({ seed: 21, actions: [] })).changes).toBe(0);
});

test("a run without faults commits changes and reports zero faults", async () => {
  const { faults, changes } = await run({ seed: 3, nodes: 4, steps: 400, faults: "none" });
  expect(faults).toEqual({});
  expect(changes).toBeGreaterThan(0);
});

test("a cluster of twelve nodes converges", async () => {
  const { plan } = await run({ seed: 5, nodes: 12, steps: 800 });
  expect(plan.nodes).toBe(12);
});

test("the nodes converge after the rollback of a disk that has reached its limit on writer UUIDs", async () => {
  let forks = 0;
  for (const seed of [14, 49, 127, 129, 186, 194]) {
    forks += (await run({ seed, alsoFaults: ["disk-rolled-back", "disk-cloned"] })).faults["forked-over-budget"] ?? 0;
    if (forks > 0) break;
  }
  expect(forks).toBe(1);
});
