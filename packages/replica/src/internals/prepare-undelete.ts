import type { Uuid } from "@concordat/crdt";
import type { Replica } from "../api/replica.js";
import type { Transaction } from "../api/transaction.js";
import { adoptSearch, searchChildren } from "../conflict/undelete-search.js";
import { findInternals } from "./internals-of.js";

/**
 * Searches for the deleted children of `uuids` without holding the write lock. This is only an optimization, because
 * `undelete` would otherwise read the tombstones while all other writes wait.
 *
 * @returns a function to await at the start of the transaction that calls `undelete`.
 */
export const prepareUndelete = async (
  replica: Replica,
  uuids: readonly Uuid[],
): Promise<(transaction: Transaction) => Promise<void>> => {
  const search = await findInternals(replica)
    ?.queries.current((database) => searchChildren(database, uuids))
    // If the failure lasts, the transaction reports it for the operation that it affects.
    .catch(() => undefined);
  return async (transaction) => {
    if (search !== undefined) await adoptSearch(transaction, search);
  };
};
