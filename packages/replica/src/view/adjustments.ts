import { ASSIGNED, type AttributeState } from "@concordat/crdt";
import { hiddenProperty } from "@concordat/storage/internal";
import type { Entry } from "../api/entry.js";
import { adjustmentOf } from "../merge-type/counter-assignments.js";

/**
 * Maps an entry to the results of `adjustmentOf` that are not 0, by stored name. A client sends the adjustment that it has
 * seen with each assignment, so that the node can tell another assignment from increments.
 */
export const ADJUSTMENTS = hiddenProperty<Entry, ReadonlyMap<string, number>>("adjustments");

/** @param isCounter returns whether an attribute that may only have a plain value is a counter. */
export const setAdjustments = (
  entry: Entry,
  states: Iterable<readonly [string, AttributeState]>,
  isCounter: (name: string, state: AttributeState) => boolean,
): void => {
  let adjustments: Map<string, number> | undefined;
  for (const [name, state] of states) {
    const adjustment = adjustmentOf(state, entry.createdAt);
    if (adjustment === 0 || !(state.counter || state.named?.has(ASSIGNED) || isCounter(name, state))) continue;
    adjustments ??= new Map();
    adjustments.set(name, adjustment);
  }
  if (adjustments) ADJUSTMENTS.set(entry, adjustments);
};
