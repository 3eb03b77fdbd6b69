import { expect, test } from "vitest";
import { Totals } from "./command/totals.js";
import { type Action, simulate } from "./index.js";

test("the checker misses under 5% of the changed values, and under 10% of the wrong counters", async () => {
  const totals = new Totals();
  for (let seed = 201; seed <= 230; seed += 1)
    totals.add({ kind: "outcome", outcome: { ...(await simulate({ seed, corrupt: true })), elapsedMs: 0 } });
  const missedShare = (type: string): number => {
    const { missed = 0, tried = 0 } = totals.corruptions[type] ?? {};
    return missed / tried;
  };
  expect(totals.failures).toEqual([]);
  expect(missedShare("value-changed")).toBeLessThan(0.05);
  expect(missedShare("counter-off-by-one")).toBeLessThan(0.1);
}, 600_000);

test("a timestamp correction exempts only the affected entry, and a later rollback still happens", async () => {
  const actions: Action[] = [
    { atMs: 0, kind: "write-entry", node: 0, entry: 1, step: "create" },
    { atMs: 1_000, kind: "clock-jump", node: 0, ms: 3_000_000_000 },
    { atMs: 1_001, kind: "write-entry", node: 0, entry: 2, step: "create" },
    { atMs: 1_100, kind: "clock-right", node: 0 },
    { atMs: 20_000, kind: "photograph", node: 1 },
    { atMs: 21_000, kind: "roll-back", node: 1, age: 0, downMs: 100 },
  ];
  expect(await simulate({ seed: 3, nodes: 2, faults: "none", actions, corrupt: true })).toMatchObject({
    kind: "converged",
    faults: { restamped: 1, "disk-rolled-back": 1 },
    exemptions: { "restamped-entry": 1 },
    corruptions: { "entry-dropped": { tried: 2, missed: 0 }, "value-changed": { tried: 6, missed: 0 } },
  });
});

test("a write that a deletion has split is repaired, and the repairs come to rest", async () => {
  const outcome = await simulate({ seed: 2, nodes: 4, faults: { "deletion-raced": 0.3 } });
  expect(outcome).toMatchObject({ kind: "converged", exemptions: { "split-write-repaired": expect.any(Number) } });
});

test("an entry that a site changes after its deletion was purged is listed with all of its values", async () => {
  const outcome = await simulate({ seed: 5, sites: true, steps: 500, faults: { "deletion-raced": 0.2 } });
  expect(outcome).toMatchObject({ kind: "converged", faults: { "deletion-raced": expect.any(Number) } });
});
