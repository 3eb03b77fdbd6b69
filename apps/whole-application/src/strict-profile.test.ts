import { expect, it } from "vitest";
import { allSteps, runSeed } from "./run-seed.js";

// The mutants in scripts/mutants/strict-profile.mjs pass their seeds and their profile in these variables.
const seeds = (process.env.CONCORDAT_STRICT_SEEDS ?? "1").split(",").map(Number);
const fixed = process.env.CONCORDAT_STRICT_AREAS !== "moving";

/** A seed that was chosen for its history runs without these features, which would change that history. */
const PINNED = {
  count: false,
  restoreRace: false,
  team: false,
  sharedNode: false,
  rush: false,
  subscriptions: false,
  rejectedResend: false,
};

it("the strict profile passes its seeds", { timeout: seeds.length * 120_000 }, async () => {
  for (const seed of seeds) {
    const { failure } = await runSeed(seed, {
      overrides: { strict: true, fixed, ...(process.env.CONCORDAT_STRICT_SEEDS && PINNED) },
    });
    expect(failure, `Seed ${seed}: ${failure?.rule}`).toBeUndefined();
  }
});

it("the model predicts that a deletion spares a creation by save that it has not seen", async () => {
  const steps = [169, 221, 880];
  const { events, failure } = await runSeed(15_741_042, { steps, overrides: { ...PINNED, strict: true, fixed: true } });
  expect(failure).toBeUndefined();
  expect(events.counts.get("saved entries that outlive a deletion")).toBe(1);
});

it("the model predicts that an upload stays cancelled if the deletion of its entry falls into a gap", async () => {
  const { events, failure } = await runSeed(15_790_192, {
    steps: [1, 8, 49, 64],
    overrides: { ...PINNED, strict: true },
  });
  expect(failure).toBeUndefined();
  expect(events.counts.get("lost transactions that a gap names")).toBeGreaterThan(0);
});

it.each([2, 3])("the last write holds in the shifts of a team, with seed %i", async (seed) => {
  const overrides = { strict: true, fixed: true, team: true };
  const { events, failure } = await runSeed(seed, { steps: [10, 20, 30], overrides });
  expect(failure).toBeUndefined();
  expect(events.counts.get("team: confirmed transactions that are resent")).toBeGreaterThan(0);
});

it("a replaced site reports no loss of a moved entry's change that it has delivered without vouching for it", async () => {
  const { failure } = await runSeed(173_000_041, {
    overrides: { strict: true, incidents: true, move: true, rush: false, subscriptions: false, rejectedResend: false },
  });
  expect(failure).toBeUndefined();
});

it("a site that switches its hub does not repeat a write that it has counted under a closed client ID", async () => {
  const overrides = { strict: true, fixed: true };
  const { failure } = await runSeed(191_004_026, { steps: [6, 31, 35, 41, 46], overrides });
  expect(failure).toBeUndefined();
});

it.for([
  { history: "hubs that purge a tombstone at different times", seed: 18_800_023 },
  { history: "a crash between the transactions of one request on the same entry", seed: 18_800_117 },
  { history: "a gap that a second restore repeats", seed: 18_724_068 },
  { history: "an upload to a photo whose line is not on the device", seed: 216_000_087, steps: [3, 5, 6] },
  { history: "a change of a set that is resent to a site during its refresh", seed: 214_000_077 },
  { history: "a refresh that discards a resent change of a set before its confirmation", seed: 214_000_190 },
  { history: "a rejection that a node has stored just before a crash", seed: 217_500_163 },
])("the model predicts $history", { timeout: 120_000 }, async ({ seed, steps = allSteps({ strict: true }) }) => {
  const { failure } = await runSeed(seed, { steps, overrides: { strict: true, fixed: true } });
  expect(failure).toBeUndefined();
});
