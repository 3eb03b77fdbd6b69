import { expect, it } from "vitest";
import { allSteps, runSeed } from "./run-seed.js";

it("a seed gives the same history every time, with LMDB, crashes and autoSync", async () => {
  const overrides = { lmdb: true, crash: true, autoSync: true };
  const historyOf = async (): Promise<string[]> => {
    const lines: string[] = [];
    const { failure } = await runSeed(3, {
      steps: allSteps(overrides).slice(0, 30),
      overrides,
      trace: (line) => lines.push(line),
    });
    expect(failure).toBeUndefined();
    return lines;
  };
  expect(await historyOf()).toEqual(await historyOf());
});
