import { expect, it } from "vitest";
import { runSeed } from "./run-seed.js";

// `npm run campaign application -- --seed N` prints the shortest history in which a seed fails.
it.each([1, 4])("the application passes seed %i", async (seed) => {
  expect((await runSeed(seed)).failure).toBeUndefined();
});

it("pulls stop writing once a site is up to date, even if its hub has not written since a crash", async () => {
  expect(
    (await runSeed(3201058, { steps: [3, 5, 12, 47], overrides: { subscriptions: false } })).failure,
  ).toBeUndefined();
});
