import { mapMembers } from "@concordat/json/portable";
import { ReplicaError } from "@concordat/replica/portable";
import { isAssignment } from "../api/compare-assignment.js";
import type { Operation, OriginalIncrement, ValueChange, Write } from "../api/messages.js";
import type { LocalTransaction, StoredRejection } from "./rows.js";

/*
 * A transaction that a client lists as rejected may have been applied by another database. Its increments therefore
 * remember the client ID and the number under which they may count there. If the user retries the transaction, the node
 * counts them under that identity again, so that they count once whether or not the original returns.
 */

/**
 * Returns the operations with each increment marked as a repeat.
 *
 * @param origin the identity under which the operations may have been applied, or `undefined` if it is unknown.
 */
export const withRepeats = (operations: readonly Operation[], origin: Write["former"]): Operation[] => {
  const mark = (change: ValueChange): ValueChange => {
    const increment = newIncrementOf(change);
    if (change.merge !== "counter" || increment === 0) return change;
    return { ...change, repeats: [...(change.repeats ?? []), { ...origin, increment }] };
  };
  return operations.map((one) => ({ ...one, changes: mapMembers(one.changes, mark) }));
};

/**
 * Returns a stored rejection in which every increment that may have been applied is marked. A rejection in an old store
 * has no marks, and its origin is unknown, so the node reports the counters of its retry.
 */
export const withMarkedDoubt = (one: StoredRejection): StoredRejection =>
  // A retry inherits its doubt. Its unmarked increments are corrections that no node has applied.
  one.mayHaveBeenApplied && !one.isRepeatInDoubt ? { ...one, operations: withRepeats(one.operations, undefined) } : one;

/** Returns whether the operations have increments that count under their own transaction's identity. */
export const hasNewIncrements = (operations: readonly Operation[]): boolean =>
  operations.some(({ changes }) => Object.values(changes).some((change) => newIncrementOf(change) !== 0));

/** Returns the increments that the operations repeat, unless their identities are unknown. */
export const findOriginals = (operations: readonly Operation[]): OriginalIncrement[] =>
  operations.flatMap(({ changes, uuid }) =>
    Object.entries(changes).flatMap(([name, change]) =>
      ((change.merge === "counter" && change.repeats) || []).flatMap(({ client, number }) =>
        client === undefined || number === undefined ? [] : [[client, number, uuid, name] as const],
      ),
    ),
  );

/**
 * An assignment is sent as a difference, so it must not start from a value that may include a retry twice.
 *
 * @throws ReplicaError `version_mismatch` if an operation assigns a counter in which an earlier write has a repeat.
 */
export const expectNoAssignedRepeats = (
  operations: readonly Operation[],
  earlier: readonly LocalTransaction[],
): void => {
  for (const [, , entry, name] of earlier.flatMap((one) => findOriginals(one.operations)))
    if (operations.some(({ changes, uuid }) => uuid === entry && isAssignment(changes[name])))
      throw new ReplicaError(
        "version_mismatch",
        `Cannot set the counter "${name}" of the entry ${entry}, because its value may include a retried change twice. Send the retry first, and then set the counter.`,
        { entry },
      );
};

/** Returns the part of an increment that does not repeat an earlier transaction. */
const newIncrementOf = (change: ValueChange): number =>
  change.merge === "counter"
    ? (change.repeats ?? []).reduce((rest, { increment }) => rest - increment, change.increment)
    : 0;
