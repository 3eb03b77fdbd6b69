/** The first seed of the random retention tests. Set `CONCORDAT_RETENTION_SEED` to try other cases or replay one. */
export const FIRST_SEED = Number(process.env.CONCORDAT_RETENTION_SEED ?? 1);

/** Returns a deterministic source of numbers that are at least 0 and less than 1. */
export const seededFraction = (seed: number): (() => number) => {
  let state = Math.imul(seed, 7_919);
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) >>> 0) / 2 ** 32;
  };
};
