import { REVISION } from "../api/client-storage.js";
import type { IdbDatabase, IdbTransaction } from "./browser.js";

/*
 * Lets IndexedDB do the compare-and-swap on the row `revision`. A page that is closing receives no more callbacks, so a
 * write that first has to read that row would be lost.
 *
 * The object store `guard` has at most one record, whose key counts the changes of the revision. A write deletes the
 * count that it expects, and adds the next count. If another write came first, the deletion removes nothing, and a
 * unique index aborts the transaction.
 */

export const GUARD = "guard";

/** The revision that a connection has last read or written, and the guard's count at that time. */
export interface SeenRevision {
  readonly database: IdbDatabase;
  readonly value: string | undefined;
  readonly count: number;
}

export const createGuard = (database: IdbDatabase): void =>
  void database.createObjectStore(GUARD).createIndex("row", "row", { unique: true });

/** Passes the guard's count to `use`, before the results of the transaction's later requests arrive. */
export const readGuard = (transaction: IdbTransaction, use: (count: number) => void): void => {
  if (!transaction.objectStoreNames.contains(GUARD)) return;
  const counts = transaction.objectStore<number>(GUARD).getAllKeys();
  counts.onsuccess = () => use(counts.result[0] ?? 0);
};

/**
 * Raises the guard's count, and aborts the transaction unless the count was `count`. This must be the last request,
 * because Firefox ignores the failure of any other request once the transaction is committing.
 *
 * @returns a function that tells whether the guard has aborted the transaction.
 */
export const advanceGuard = (transaction: IdbTransaction, count: number): (() => boolean) => {
  const guard = transaction.objectStore<number>(GUARD);
  guard.delete(count);
  const adding = guard.add({ row: REVISION }, count + 1);
  // Chromium can abort the transaction before it answers the request, and reading a pending request's error throws.
  let failure: unknown;
  adding.onerror = (event) => {
    failure = adding.error;
    // Firefox would report the expected error to the page as an uncaught one.
    event.stopPropagation();
  };
  return () => [transaction.error, failure].some((error) => Object(error).name === "ConstraintError");
};
