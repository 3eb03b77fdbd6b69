import type { SeededRandom } from "../seeded-random.js";
import type { Plan } from "./plan.js";

/** The share of the seeds that record history, unless their options say what to run. */
const HISTORY_SHARE = 0.4;
/** The share of those seeds in which transactions are reverted, and the probability of that act. */
const REVERTS_SHARE = 0.7;
const REVERT_PROBABILITY = 0.04;

interface HistoryPlanOptions {
  /** Whether the run records history. By default, it does if reverts were asked for, or if the seed says so. */
  readonly history: boolean | undefined;
  /** Whether the seed decides everything, because no option says what to run. */
  readonly isPlain: boolean;
  /** The probability of the act `reverted` that the options ask for, or 0. */
  readonly askedProbability: number;
}

/** Returns `plan` with or without history and reverts. Without them, it leaves the run of a seed unchanged. */
export const withHistory = (plan: Plan, options: HistoryPlanOptions, random: SeededRandom): Plan => {
  const { isPlain, askedProbability } = options;
  const [isDrawn, hasReverts] = [random.chance(HISTORY_SHARE), random.chance(REVERTS_SHARE)];
  if (!(options.history ?? (askedProbability > 0 || (isPlain && isDrawn)))) return plan;
  const reverted = isPlain && hasReverts ? REVERT_PROBABILITY : askedProbability;
  return { ...plan, history: true, faults: { ...plan.faults, reverted } };
};
