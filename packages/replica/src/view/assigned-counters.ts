import { ASSIGNED, type AttributeState, type ChangeId, COMBINED_ADJUSTMENT } from "@concordat/crdt";
import { adjustmentsOf, COUNTER_READINGS, type CounterReading } from "../api/counter-readings.js";
import type { Entry } from "../api/entry.js";
import { assignmentsOf, isLastCount } from "../merge-type/counter-assignments.js";
import { visibleValue } from "../merge-type/visible-value.js";
import { hasLostValues } from "./visible-conflicts.js";

/** Returns the reading of a counter, or `undefined` if the counter has never been assigned. */
export const readAssigned = (state: AttributeState, createdAt: ChangeId): CounterReading | undefined => {
  const { adjustment, assignments } = assignmentsOf(state, createdAt);
  if (adjustment === 0 && !hasNotes(state)) return undefined;
  return { value: countOf(state), adjustment, assignments };
};

const hasNotes = ({ named }: AttributeState): boolean =>
  named !== undefined && (named.has(ASSIGNED) || named.has(COMBINED_ADJUSTMENT));

/** Returns whether a counter is as its last count has left it, so that confirming its value would add nothing. */
export const isAsCounted = (state: AttributeState): boolean =>
  isLastCount(state, countOf(state)) && !hasLostValues(state, "counter");

/** Returns the value of a counter, which is 0 if it has no number. */
export const countOf = (state: AttributeState): number => {
  const value = visibleValue(state, "counter");
  return typeof value === "number" ? value : 0;
};

/** @param isCounter returns whether an attribute that may only have a plain value is a counter. */
export const setReadings = (
  entry: Entry,
  states: Iterable<readonly [string, AttributeState]>,
  isCounter: (name: string, state: AttributeState) => boolean,
): void => {
  const { attributes, createdAt } = entry;
  let readings: Map<string, CounterReading> | undefined;
  for (const [name, state] of states) {
    const isAssigned = hasNotes(state) || (state.register && assignmentsOf(state, createdAt).adjustment !== 0);
    const hasCounter = state.counter || state.named?.has(COMBINED_ADJUSTMENT);
    const reading = isAssigned && (hasCounter || isCounter(name, state)) && readAssigned(state, createdAt);
    if (reading) readings = (readings ?? new Map()).set(name, reading);
  }
  if (readings === undefined) return;
  COUNTER_READINGS.set(attributes, readings);
  (entry as { adjustments?: Entry["adjustments"] }).adjustments = adjustmentsOf(readings);
};
