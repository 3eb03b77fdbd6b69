import { type Action, call, create, type Situation } from "../actions.js";
import type { Call } from "../cafe.js";

/** A correction of a rejected action. The correction and the action must take effect in the same commit. */
export interface Amendment {
  readonly name: string;
  readonly calls: readonly Call[];
  /** The new entry of the action that the amendment changes or deletes. */
  readonly corrected: Call | undefined;
}

/** The attribute that holds an entry's amount, and the counter that includes this amount, by kind. */
const AMOUNTS: Readonly<Record<string, readonly ["cents" | "cups", "till" | "pantry"]>> = {
  sale: ["cents", "till"],
  line: ["cents", "till"],
  tip: ["cents", "till"],
  move: ["cups", "pantry"],
};

/** Returns the last entry with an amount that an action has created. */
export const findAmountEntry = ({ calls }: Action): Call | undefined =>
  calls.findLast(({ kind, op }) => op === "create" && kind in AMOUNTS);

/**
 * Plans an amendment that raises an action's amount by one, together with its counter. The amendment edits the action's
 * entry, replaces it, or adds a line to it.
 *
 * @param now what the retry's callback sees. Its `id` is the action's ID, so that new entries have the action's mark.
 */
export const planAmendment = async (action: Action, now: Situation): Promise<Amendment | undefined> => {
  const entry = findAmountEntry(action);
  const [amounts, values] = [entry && AMOUNTS[entry.kind], entry && (await now.read(entry))];
  if (!entry || !amounts || !values) return undefined;
  const [name, counter] = amounts;
  const raised = { [name]: Number(values[name]) + 1 };
  const booking = call("modify", now.fixtures[counter], { [name]: { increment: 1 } });
  if (now.pick % 3 > 0) return { name: "edit", calls: [call("modify", entry, raised), booking], corrected: entry };
  if (entry.kind === "sale") {
    const line = create(now, "line", { cents: 1, sale: entry.uuid });
    return { name: "extend", calls: [line, booking], corrected: undefined };
  }
  const replacement = create(now, entry.kind, { ...entry.values, ...raised });
  return { name: "replace", calls: [call("delete", entry), replacement, booking], corrected: entry };
};
