import type { Uuid } from "@concordat/crdt";
import { EntrySelector } from "../query/entry-selector.js";
import type { ParsedQuery } from "../query/parsed-query.js";
import type { Queries } from "../query/queries.js";
import { readingUnmasked } from "../query/query-staged.js";
import { SnapshotSource } from "../query/snapshot-source.js";
import type { ApplicationTransaction } from "./kind-writer.js";

export interface BatchedWrite {
  readonly queries: Queries;
  readonly query: ParsedQuery;
  readonly batchSize: number;
  readonly transact: <T>(work: (transaction: ApplicationTransaction) => Promise<T>) => Promise<T>;
  readonly writeEntry: (transaction: ApplicationTransaction, uuid: Uuid) => Promise<void>;
}

/**
 * Writes the matches of a query in several transactions, and returns their number. The candidates are selected once, so
 * the job's own writes cannot select an entry again. Each transaction skips the candidates that no longer match.
 */
export const writeInBatches = async (job: BatchedWrite): Promise<number> => {
  const { batchSize, queries, query, transact, writeEntry } = job;
  const selector = new EntrySelector(query);
  // The selection does not hold the write lock, but must see the writes that were queued before this call.
  await transact(async () => undefined);
  const remaining = await queries.byIndex(({ database }) =>
    readingUnmasked(database, async (context) => new Set((await selector.all(new SnapshotSource(context))).toSorted())),
  );
  const candidates = remaining.values();
  let count = 0;
  while (remaining.size > 0) {
    const uuids = Array.from({ length: Math.min(batchSize, remaining.size) }, () => candidates.next().value as Uuid);
    for (const uuid of uuids) remaining.delete(uuid);
    const { matches, written } = await transact(async (transaction) => {
      await transaction.calls.run(() => transaction.batch.load(uuids));
      const matches = await selector.among(transaction, uuids);
      for (const uuid of matches) await writeEntry(transaction, uuid);
      return { matches, written: transaction.written };
    });
    count += matches.length;
    // A deletion can cascade to later candidates, which a single transaction would have counted.
    for (const [uuid, { kind }] of written) if (kind === "tombstone" && remaining.delete(uuid)) count += 1;
  }
  return count;
};
