import { expect, it } from "vitest";
import { allSteps, runSeed } from "./run-seed.js";

// `npm run test:application -- --seed N` prints the shortest history in which a seed fails.
it.each([1, 4])("the application passes seed %i", async (seed) => {
  expect((await runSeed(seed)).failure).toBeUndefined();
});

it("pulls stop writing once a site is up to date, even if its hub has not written since a crash", async () => {
  expect((await runSeed(3201058, { steps: [3, 5, 12, 47] })).failure).toBeUndefined();
});

it("a seed gives the same history every time, with LMDB, crashes, autoSync and version 0.8.0", async () => {
  const overrides = { lmdb: true, crash: true, autoSync: true, released: true };
  const historyOf = async (): Promise<string[]> => {
    const lines: string[] = [];
    const { failure } = await runSeed(3, { steps: allSteps(30), overrides, trace: (line) => lines.push(line) });
    expect(failure).toBeUndefined();
    return lines;
  };
  expect(await historyOf()).toEqual(await historyOf());
});
