import type { Uuid } from "@concordat/crdt";
import type { Replica } from "../api/replica.js";
import type { Transaction } from "../api/transaction.js";
import { parentRulesOf } from "../areas/parents.js";
import type { Database } from "../database/database.js";
import { creationsOf } from "../database/stored-state.js";
import { findInternals } from "../internals/internals-of.js";
import { statesOfLines } from "../restored/line-state.js";
import { ownTransaction } from "../transaction/own-transaction.js";
import { continueSearch, DeletedTogether } from "./deleted-together.js";
import { deletionsOf, type TombstoneSearch } from "./tombstone-search.js";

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
    if (search === undefined) return;
    const own = ownTransaction(transaction);
    await own.calls.run(() => continueSearch(own, search));
  };
};

const searchChildren = async (database: Database, uuids: readonly Uuid[]): Promise<TombstoneSearch | undefined> => {
  if (parentRulesOf(database).size === 0) return undefined;
  const together = new DeletedTogether(database);
  for (const uuid of uuids) {
    const deletions = statesOfLines(await creationsOf(database, database.store, uuid)).flatMap(deletionsOf);
    if (await together.isRecorded(uuid, deletions)) continue;
    for (const deletion of deletions) await together.search.childrenDeletedBy(deletion);
  }
  return together.search;
};
