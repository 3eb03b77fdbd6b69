import type { Operation } from "./messages.js";

/** An assignment to a counter, as a client sends it. */
interface Assignment {
  readonly increment: number;
  readonly value?: number | undefined;
  readonly adjustment?: number | undefined;
}

export interface CounterState {
  readonly value: number;
  readonly adjustment: number;
  /** The part of the assignment's increment that the counter already has, because the assignment is a retry. */
  readonly included: number;
}

/**
 * Decides what an assignment does to a counter. Nodes and the client's prediction share this rule.
 *
 * - `apply`: Nobody else has assigned the counter since the user saw it, so the difference is added.
 * - `equal`: Somebody else has made the same assignment, so the counter stays as it is.
 * - `mismatch`: Somebody else has assigned another number.
 */
export const compareAssignment = (
  { adjustment: seen, increment, value }: Assignment,
  now: CounterState,
): "apply" | "equal" | "mismatch" => {
  if (seen === undefined || seen === now.adjustment || seen === now.adjustment - now.included) return "apply";
  return seen + increment === now.adjustment || value === now.value ? "equal" : "mismatch";
};

/**
 * Returns whether a transaction creates an entry or increments a counter. Such a write may record the difference of the
 * transaction's assignments, as a stock movement does, so those assignments must apply exactly their difference or fail.
 */
export const mayRecordDifference = (operations: readonly Operation[]): boolean =>
  operations.some(
    ({ changes, op }) =>
      op === "create" || Object.values(changes).some((one) => one.merge === "counter" && !one.isAssigned),
  );
