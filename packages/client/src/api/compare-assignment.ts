import type { Operation, ValueChange } from "./messages.js";

export type CounterChange = Extract<ValueChange, { merge: "counter" }>;

/** Returns whether a change sets a counter to a number, as a stocktake does. */
export const isAssignment = (change: ValueChange | undefined): change is CounterChange & { isAssigned: true } =>
  change?.merge === "counter" && !!change.isAssigned;

/** Returns the value of a counter, which is 0 if it has no number. */
export const numberOf = (value: unknown): number => (typeof value === "number" ? value : 0);

/** An assignment to a counter, as a client sends it. */
interface Assignment {
  readonly increment: number;
  readonly value?: number | undefined;
  readonly adjustment?: number | undefined;
  readonly assignments?: number | undefined;
  readonly repeats?: readonly unknown[] | undefined;
}

export interface CounterState {
  readonly value: number;
  readonly adjustment: number;
  readonly assignments?: number | undefined;
  /** The part of the assignment's increment that the counter already has, because the assignment is a retry. */
  readonly included: number;
}

/**
 * Decides what an assignment does to a counter. Nodes and the client's prediction share this rule.
 *
 * - `apply`: Nobody else has assigned the counter since the user saw it, so the difference is added.
 * - `equal`: Somebody else has made the same assignment, so the counter stays as it is.
 * - `mismatch`: Somebody else has assigned another number, or the assignment does not say what its user saw.
 */
export const compareAssignment = (assignment: Assignment, now: CounterState): "apply" | "equal" | "mismatch" => {
  const { adjustment: seen, increment, value } = assignment;
  const isSameAmount = [now.adjustment, now.adjustment - now.included].includes(seen ?? 0);
  // Two confirmations agree, and add nothing.
  if (isSameAmount && (increment === 0 || !hasMissedAssignment(assignment, now))) return "apply";
  if (seen === undefined) return "mismatch";
  return seen + increment === now.adjustment || value === now.value ? "equal" : "mismatch";
};

/** Stands for the number of assignments in an entry that version 2.0 has cached without that number. */
export const UNKNOWN_ASSIGNMENTS = -1;

const hasMissedAssignment = (assignment: Assignment, now: CounterState): boolean => {
  const { adjustment, assignments, increment, repeats = [], value } = assignment;
  // The originals that a retry repeats may be among the counter's assignments.
  const others = (now.assignments ?? 0) - repeats.length;
  // The user may have missed any count. That is harmless only if the difference leads to the user's number.
  if (assignments === UNKNOWN_ASSIGNMENTS) return others > 0 && now.value - now.included + increment !== value;
  return others > (assignments ?? (adjustment === undefined ? 0 : Infinity));
};

/**
 * Returns whether a transaction creates an entry or increments a counter. Such a write may record the difference of the
 * transaction's assignments, as a stock movement does, so those assignments must apply exactly their difference or
 * fail.
 */
export const mayRecordDifference = (operations: readonly Operation[]): boolean =>
  operations.some(
    ({ changes, op }) =>
      op === "create" || Object.values(changes).some((one) => one.merge === "counter" && !one.isAssigned),
  );
