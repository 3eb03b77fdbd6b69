import { median } from "../report/measurement.js";

/** The comparison of one metric between two versions. */
export interface Difference {
  /** The median result for each version. */
  readonly theirs: number;
  readonly ours: number;
  /** The spread between the best and the worst run of the noisier version, as a fraction of `theirs`. */
  readonly noise: number;
  readonly verdict: "better" | "worse" | "within noise";
}

/**
 * Compares the runs of two versions. A difference is significant only if every run of one version beats every run of
 * the other, and the gap between the medians exceeds the spread of each version's runs.
 */
export const differenceOf = (
  theirRuns: readonly number[],
  ourRuns: readonly number[],
  isHigherBetter: boolean,
): Difference => {
  const [theirs, ours] = [median(theirRuns), median(ourRuns)];
  const range = Math.max(rangeOf(theirRuns), rangeOf(ourRuns));
  const areApart = Math.min(...ourRuns) > Math.max(...theirRuns) || Math.max(...ourRuns) < Math.min(...theirRuns);
  const noise = range === 0 ? 0 : range / theirs;
  if (!areApart || Math.abs(ours - theirs) <= range) return { theirs, ours, noise, verdict: "within noise" };
  const isHigher = ours > theirs;
  return { theirs, ours, noise, verdict: isHigher === isHigherBetter ? "better" : "worse" };
};

const rangeOf = (values: readonly number[]): number => Math.max(...values) - Math.min(...values);
