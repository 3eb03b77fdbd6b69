import type { SeededRandom } from "../seeded-random.js";
import type { Plan } from "./plan.js";

/** The fraction of seeds that record history, unless the options specify what to run. */
const HISTORY_SHARE = 0.4;
/**
 * The fraction of the seeds with history that also revert transactions, and the probability of a revert in those seeds.
 */
const REVERTS_SHARE = 0.7;
const REVERT_PROBABILITY = 0.04;

interface HistoryPlanOptions {
  /**
   * Whether the run records history. By default, history is recorded if reverts were requested, or if the seed enables
   * it.
   */
  readonly history: boolean | undefined;
  /** Whether the seed alone determines the run, because no option specifies what to run. */
  readonly isPlain: boolean;
  /** The probability of the `reverted` fault class as specified in the options, or 0. */
  readonly askedProbability: number;
}

/**
 * Decides whether the run has history and reverts, and returns `plan` with those settings. For a run without history,
 * `plan` is returned unchanged.
 */
export const withHistory = (plan: Plan, options: HistoryPlanOptions, random: SeededRandom): Plan => {
  const { isPlain, askedProbability } = options;
  const [isDrawn, hasReverts] = [random.chance(HISTORY_SHARE), random.chance(REVERTS_SHARE)];
  if (!(options.history ?? (askedProbability > 0 || (isPlain && isDrawn)))) return plan;
  const reverted = isPlain && hasReverts ? REVERT_PROBABILITY : askedProbability;
  return { ...plan, history: true, faults: { ...plan.faults, reverted } };
};
