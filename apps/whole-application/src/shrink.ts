import { type Failure, type RunOptions, runSeed } from "./run-seed.js";

/** Removes steps from a failing run for as long as it violates the same rule, and returns the remaining steps. */
export const shrink = async (
  seed: number,
  options: Required<Omit<RunOptions, "trace">>,
  failure: Failure,
): Promise<readonly number[]> => {
  let steps = options.steps.filter((step) => step <= failure.step);
  for (const size of [32, 16, 8, 4, 2, 1, 1]) {
    for (let end = steps.length; end > 0; end = Math.min(end - size, steps.length)) {
      const fewer = [...steps.slice(0, Math.max(end - size, 0)), ...steps.slice(end)];
      const { failure: found } = await runSeed(seed, { ...options, steps: fewer });
      if (found?.rule === failure.rule) steps = fewer.filter((step) => step <= found.step);
    }
  }
  return steps;
};
