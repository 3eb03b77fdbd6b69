import type { Action } from "./schedule/action.js";
import { type SimulationOptions, type SimulationOutcome, simulate } from "./simulate.js";

type Violated = Extract<SimulationOutcome, { kind: "violation" }>;

export interface ShrinkOptions {
  /** The maximum number of simulation runs. The default is 400. */
  readonly runsMax?: number;
  readonly onProgress?: (progress: { readonly runs: number; readonly actions: number }) => void;
}

/**
 * Searches for the shortest schedule that fails the same check as `violated`. `violated` must be the outcome of
 * simulating `options`. Returns `violated` itself if no action can be left out.
 *
 * The search leaves out half of the actions at a time, and then smaller parts, for as long as the same check fails
 * (Zeller and Hildebrandt, "Simplifying and isolating failure-inducing input", 2002).
 *
 * @example
 * ```ts
 * import { shrinkSchedule, simulate } from "@concordat/simulator";
 *
 * const options = { seed: 42 };
 * const outcome = await simulate(options);
 * if (outcome.kind === "violation") console.log((await shrinkSchedule(options, outcome)).actions);
 * ```
 */
export const shrinkSchedule = async (
  options: SimulationOptions,
  violated: Violated,
  { runsMax = 400, onProgress }: ShrinkOptions = {},
): Promise<Violated> => {
  let best = violated;
  let runs = 0;
  const fails = async (actions: readonly Action[]): Promise<boolean> => {
    runs += 1;
    const outcome = await simulate({ ...options, actions });
    if (outcome.kind !== "violation" || outcome.checker !== violated.checker) return false;
    best = outcome;
    onProgress?.({ runs, actions: actions.length });
    return true;
  };
  let parts = 2;
  while (best.actions.length > 0 && runs < runsMax) {
    const size = Math.ceil(best.actions.length / parts);
    let isShorter = false;
    for (let start = 0; start < best.actions.length && runs < runsMax;) {
      const rest = best.actions.toSpliced(start, size);
      // If the shorter schedule fails, `start` stays the same, because the next group of actions has moved to this
      // index.
      if (await fails(rest)) isShorter = true;
      else start += size;
    }
    if (size === 1 && !isShorter) break;
    if (size > 1) parts = Math.min(best.actions.length, parts * 2);
  }
  return best;
};
