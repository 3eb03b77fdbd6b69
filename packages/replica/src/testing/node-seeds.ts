/**
 * The first seed for each property test case. It is higher than the seeds of any nodes that the test creates before the
 * property.
 */
const SEEDS_OF_CASE = 1_000;

let seeds = 0;

/** Returns the random seed for the next test node. */
export const nextSeed = (): number => {
  seeds += 1;
  return seeds;
};

export const restartSeeds = (): void => {
  seeds = 0;
};

export const restartSeedsOfCase = (): void => {
  seeds = SEEDS_OF_CASE;
};
