import type { Uuid } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import { ReplicaError } from "../api/replica-error.js";
import type { Transaction } from "../api/transaction.js";
import { liveView } from "../view/entry-view.js";
import { EntryTransaction } from "./entry-transaction.js";
import { currentIn } from "./family-writes.js";
import type { OrderedApi } from "./ordered-calls.js";

/**
 * Returns the implementation behind a `Transaction`, or `undefined` if an application has implemented the interface.
 */
export const findTransaction = (transaction: Transaction | EntryTransaction): EntryTransaction | undefined => {
  const found = (transaction as Partial<OrderedApi<unknown>> | undefined)?.implementation ?? transaction;
  return found instanceof EntryTransaction ? found : undefined;
};

/**
 * Returns the implementation behind a `Transaction`, for tools that need more than the public interface.
 *
 * @throws ReplicaError `invalid_change` for any other object.
 */
export const ownTransaction = (transaction: Transaction | EntryTransaction): EntryTransaction => {
  const own = findTransaction(transaction);
  if (own) return own;
  throw new ReplicaError(
    "invalid_change",
    "This function needs the transaction object that replica.transact() passes to its callback. The replica must come from the same version of Concordat as this function.",
  );
};

/**
 * Reads the entry that a write in `transaction` would change. Unlike `get`, this function still returns a child that
 * the commit will delete or move together with its parent. Use it to check a write's permissions and preconditions.
 */
export const entryToWrite = async (
  transaction: Transaction | EntryTransaction,
  uuid: Uuid,
): Promise<Entry | undefined> => {
  const own = findTransaction(transaction);
  return own ? liveView(await own.stateOf(uuid), own.constraints.merges) : transaction.get(uuid);
};

/**
 * Clears `isJudged` for the rest of a transaction. Use it for writes that the caller cannot correct,
 * such as a client's queued transaction or an undo.
 */
export const skipJudging = (transaction: Transaction): void => {
  const own = findTransaction(transaction);
  if (own) own.isJudged = false;
};

/** Prefetches entries in one read for later operations of `transaction`. This is only an optimization. */
export const readAhead = async (transaction: Transaction, uuids: readonly Uuid[]): Promise<void> => {
  const own = findTransaction(transaction);
  if (own) await own.calls.run(() => own.batch.load(uuids));
};

/** Returns whether a UUID has neither an entry nor a tombstone. The UUID must have been passed to `readAhead`. */
export const isUnused = (transaction: Transaction, uuid: Uuid): boolean =>
  currentIn(ownTransaction(transaction), uuid) === undefined;
