import { mapMembers } from "@concordat/json/portable";
import type { Entry } from "@concordat/replica/portable";
import { ADJUSTMENT_STEP, COUNTER_READINGS } from "@concordat/replica/portable/internal";
import {
  type CounterChange,
  type CounterState,
  compareAssignment,
  isAssignment,
  mayRecordDifference,
  numberOf,
} from "../api/compare-assignment.js";
import type { Operation, ValueChange } from "../api/messages.js";

export const counterStateOf = ({ attributes }: Entry, stored: string, included = 0): CounterState => {
  const adjustment = COUNTER_READINGS.get(attributes)?.get(stored)?.adjustment ?? 0;
  return { value: numberOf(attributes[stored]), adjustment, included };
};

/** The adjustments of an entry's counters that have been assigned, by stored name. */
export type Adjustments = ReadonlyMap<string, { readonly adjustment: number }>;

/** Records the readings of an entry's assigned counters, which a form later passes back in `seen`. */
export const setReadings = ({ attributes }: Entry, adjustments: Adjustments): void => {
  const readings = [...adjustments].map(
    ([stored, { adjustment }]) => [stored, { value: numberOf(attributes[stored]), adjustment }] as const,
  );
  COUNTER_READINGS.set(attributes, new Map(readings));
};

/** Returns the operations of a new transaction, whose assignments keep their differences if other writes may record them. */
export const withKeptDifferences = (operations: readonly Operation[]): readonly Operation[] => {
  const assigns = ({ changes }: Operation): boolean => Object.values(changes).some(isAssignment);
  if (!operations.some(assigns) || !mayRecordDifference(operations)) return operations;
  const mark = (change: ValueChange): ValueChange =>
    isAssignment(change) ? { ...change, keepsDifference: true } : change;
  return operations.map((one) => ({ ...one, changes: mapMembers(one.changes, mark) }));
};

/**
 * Compares an assignment with the other assignments that a counter has received. The counter's value is ignored, because
 * later increments may have brought it to the user's number by chance.
 */
export const compareAdjustments = (change: CounterChange, now: CounterState): ReturnType<typeof compareAssignment> =>
  compareAssignment({ ...change, value: undefined }, now);

/**
 * Returns an assignment that replaces the other assignments which a counter has received since the user saw it. The
 * increments since then still count, unless a plain number has replaced them.
 */
export const rebaseAssignment = (change: CounterChange, now: CounterState): CounterChange => {
  const { adjustment, increment, keepsDifference, value } = change;
  if (adjustment === undefined || value === undefined || keepsDifference) return change;
  if (compareAdjustments(change, now) === "apply") return change;
  const others = now.adjustment - adjustment;
  const difference = Math.abs(others) < ADJUSTMENT_STEP / 2 ? increment - others : value - now.value;
  return { ...change, increment: now.included + difference, adjustment: now.adjustment };
};
