import { mapMembers } from "@concordat/json/portable";
import type { Entry, EntryKind } from "@concordat/replica/portable";
import { ADJUSTMENT_STEP, COUNTER_READINGS, type CounterReading } from "@concordat/replica/portable/internal";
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
  const { adjustment, assignments } = COUNTER_READINGS.get(attributes)?.get(stored) ?? UNASSIGNED;
  return { value: numberOf(attributes[stored]), adjustment, assignments, included };
};

type Adjustment = Omit<CounterReading, "value">;

/** The adjustments of an entry's counters, by stored name. */
export type Adjustments = ReadonlyMap<string, Adjustment>;

/**
 * Records the readings of an entry's counters, which a form later passes back in `seen`. A counter that has never been
 * assigned gets a reading too, because the values would otherwise look like a copy that has lost its readings.
 */
export const setReadings = ({ attributes }: Entry, kind: EntryKind | undefined, adjustments?: Adjustments): void => {
  let readings: Map<string, CounterReading> | undefined;
  for (const { rules, stored } of kind?.attributes.values() ?? []) {
    if (rules.merge !== "counter") continue;
    readings ??= new Map();
    readings.set(stored, { ...(adjustments?.get(stored) ?? UNASSIGNED), value: numberOf(attributes[stored]) });
  }
  if (readings) COUNTER_READINGS.set(attributes, readings);
};

const UNASSIGNED: Adjustment = { adjustment: 0, assignments: 0, isUnassigned: true };

/** Returns a counter's adjustment after a change that no node has confirmed yet. */
export const withPending = (before = UNASSIGNED, change: CounterChange, madeMicros: number): Adjustment => {
  const pendingMicros = Math.min(before.pendingMicros ?? madeMicros, madeMicros);
  if (!change.isAssigned) return { ...before, pendingMicros };
  const assignments = before.assignments === undefined ? undefined : before.assignments + 1;
  return { adjustment: before.adjustment + change.increment, assignments, pendingMicros };
};

/**
 * Returns the operations of a new transaction, whose assignments keep their differences if other writes may record
 * them.
 */
export const withKeptDifferences = (operations: readonly Operation[]): readonly Operation[] => {
  const assigns = ({ changes }: Operation): boolean => Object.values(changes).some(isAssignment);
  if (!operations.some(assigns) || !mayRecordDifference(operations)) return operations;
  const mark = (change: ValueChange): ValueChange =>
    isAssignment(change) ? { ...change, keepsDifference: true } : change;
  return operations.map((one) => ({ ...one, changes: mapMembers(one.changes, mark) }));
};

/**
 * Compares an assignment with the other assignments that a counter has received. The counter's value is ignored,
 * because later increments may have brought it to the user's number by chance.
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
  return { ...change, increment: now.included + difference, adjustment: now.adjustment, assignments: now.assignments };
};
