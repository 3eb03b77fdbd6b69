import type { Action } from "../actions.js";
import { Dice, drawHistory, type OrdinaryHistory } from "./ordinary-history.js";
import { OrdinaryRun } from "./ordinary-run.js";
import { Rollout } from "./rollout.js";

export type Outcome =
  | { readonly kind: "passed"; readonly actions: readonly Action[] }
  /** The first line of `report` names the violated assertion, and the other lines list the steps. */
  | { readonly kind: "failed"; readonly report: string };

/** Plays the history of one seed of the ordinary profile. */
export const runSeed = async (seed: number): Promise<Outcome> => (await playRollout(seed)) ?? play(drawHistory(seed));

/** Plays a seed, and removes every step without which the seed still violates the same assertion. */
export const shrinkSeed = async (seed: number): Promise<Outcome> => {
  const failure = await playRollout(seed);
  if (failure) return failure;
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

/** Every third seed also has a rollout. Returns its failure, if any. */
const playRollout = async (seed: number): Promise<Outcome | undefined> =>
  seed % 3 === 0 ? new Rollout(new Dice(`rollout ${seed}`)).play().then(() => undefined, failureOf) : undefined;

const failureOf = (error: Error): Outcome => ({ kind: "failed", report: error.message });

const play = (history: OrdinaryHistory): Promise<Outcome> =>
  new OrdinaryRun(history).play().then((actions) => ({ kind: "passed", actions }), failureOf);

/** Returns the failed assertion without the IDs of actions. */
const assertionOf = (outcome: Outcome): string | undefined =>
  outcome.kind === "failed" ? outcome.report.split("\n", 1).join().replace(/\d+/g, "") : undefined;
