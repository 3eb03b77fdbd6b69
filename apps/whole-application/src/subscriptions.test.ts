import { expect, it } from "vitest";
import { allSteps, runSeed } from "./run-seed.js";

// The mutants in scripts/mutants/subscriptions.mjs depend on this seed.
it("tablets hold exactly their subscribed entries", async () => {
  const overrides = { strict: true, subscriptions: true, windows: true, autoSync: true, file: true, team: false };
  const { events, failure } = await runSeed(186_100_010, {
    steps: allSteps(overrides).slice(0, 40),
    overrides: { ...overrides, rejectedResend: false },
  });
  expect(failure, failure?.message).toBeUndefined();
  expect(events.counts.get("syncs with subscribed entries")).toBeGreaterThan(0);
});
