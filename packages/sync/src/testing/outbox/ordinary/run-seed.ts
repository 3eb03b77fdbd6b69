import type { Action } from "../actions.js";
import { drawHistory, type OrdinaryHistory } from "./ordinary-history.js";
import { OrdinaryRun } from "./ordinary-run.js";

export type Outcome =
  | { readonly kind: "passed"; readonly actions: readonly Action[] }
  /** The first line of `report` names the violated assertion, and the other lines list the steps. */
  | { readonly kind: "failed"; readonly report: string };

/** Plays the history of one seed of the ordinary profile. */
export const runSeed = (seed: number): Promise<Outcome> => play(drawHistory(seed));

/** Plays a seed, and removes every step without which the seed still violates the same assertion. */
export const shrinkSeed = async (seed: number): Promise<Outcome> => {
  let history = drawHistory(seed);
  let outcome = await play(history);
  const assertion = assertionOf(outcome);
  for (let count = Number.POSITIVE_INFINITY; assertion !== undefined && history.steps.length < count;) {
    count = history.steps.length;
    for (const step of history.steps.toReversed()) {
      const shorter = { ...history, steps: history.steps.filter((one) => one !== step) };
      const result = await play(shorter);
      if (assertionOf(result) === assertion) [history, outcome] = [shorter, result];
    }
  }
  return outcome;
};

const play = (history: OrdinaryHistory): Promise<Outcome> =>
  new OrdinaryRun(history).play().then(
    (actions) => ({ kind: "passed", actions }),
    (error: Error) => ({ kind: "failed", report: error.message }),
  );

/** Returns the failed assertion without the IDs of actions. */
const assertionOf = (outcome: Outcome): string | undefined =>
  outcome.kind === "failed" ? outcome.report.split("\n", 1).join().replace(/\d+/g, "") : undefined;
