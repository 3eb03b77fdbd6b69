import type { Uuid } from "@concordat/crdt";
import type { AttributeEdits } from "../api/entry.js";
import { EntrySelector } from "../query/entry-selector.js";
import type { ParsedQuery } from "../query/parsed-query.js";
import type { Queries } from "../query/queries.js";
import { readingUnmasked } from "../query/query-staged.js";
import { SnapshotSource } from "../query/snapshot-source.js";
import { sizeOf } from "../read/value-budget.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { ApplicationTransaction } from "./kind-writer.js";
import { expectPreviousBatch } from "./previous-batch.js";
import type { Eventual } from "./transaction-state.js";

export interface BatchedWrite {
  readonly queries: Queries;
  readonly query: ParsedQuery;
  readonly batchSize: number;
  /** The changes to each entry, or `undefined` if the entries are deleted. */
  readonly changes: AttributeEdits | undefined;
  readonly transact: <T>(work: (transaction: ApplicationTransaction) => Promise<T>) => Promise<T>;
  readonly writeEntry: (transaction: ApplicationTransaction, uuid: Uuid) => Eventual<void>;
}

/**
 * Writes the matches of a query in several transactions, and returns their number. The candidates are selected once, so
 * the job's own writes cannot select an entry again. Each transaction skips the candidates that no longer match.
 *
 * @throws ReplicaError `database_replaced` if the node has lost the previous batch.
 */
export const writeInBatches = async (job: BatchedWrite): Promise<number> => {
  const { queries, query, transact } = job;
  const selector = new EntrySelector(query);
  // The selection does not hold the write lock, but must see the writes that were queued before this call.
  let previous = await transact(async () => expectPreviousBatch(queries.database, undefined));
  const remaining = await queries.byIndex(({ database }) =>
    readingUnmasked(database, async (context) => new Set((await selector.all(new SnapshotSource(context))).toSorted())),
  );
  const candidates = remaining.values();
  /** The matches that did not fit into the previous batch. */
  let postponed: readonly Uuid[] = [];
  let count = 0;
  while (remaining.size > 0) {
    const { changeId, written, wrote } = await transact(async (transaction) => {
      expectPreviousBatch(queries.database, previous);
      const uuids = await loadBatch(transaction, postponed, candidates, job.batchSize);
      const matches = await selector.among(transaction, uuids);
      const done = await writeBatch(transaction, matches, job);
      postponed = matches.slice(done);
      const kept = new Set(postponed);
      for (const uuid of uuids) if (!kept.has(uuid)) remaining.delete(uuid);
      count += done;
      return { changeId: transaction.changeId, written: transaction.written, wrote: transaction.wrote };
    });
    if (wrote) previous = changeId;
    // A deletion can cascade to later candidates, which a single transaction would have counted.
    for (const [uuid, { kind }] of written) if (kind === "tombstone" && remaining.delete(uuid)) count += 1;
  }
  return count;
};

/** The sizes of entries are unknown until they are loaded, so a batch can exceed its size by this many entries. */
const LOADED_TOGETHER = 8;

/**
 * Loads the `postponed` entries and further candidates, until the batch has `batchSize` entries or its size in bytes.
 */
const loadBatch = async (
  { batch, calls }: ApplicationTransaction,
  postponed: readonly Uuid[],
  candidates: Iterator<Uuid>,
  batchSize: number,
): Promise<readonly Uuid[]> => {
  const startBytes = batch.loadedBytes;
  const uuids = [...postponed];
  await calls.run(() => batch.load(postponed));
  for (;;) {
    // The batch holds each entry twice, as it is stored and as it is written.
    const bytes = 2 * (batch.loadedBytes - startBytes);
    const fitting = bytes === 0 ? batchSize : Math.floor((uuids.length * REPLICA_LIMITS.batchBytesMax) / bytes);
    const length = Math.min(LOADED_TOGETHER, uuids.length || 1, Math.min(batchSize, fitting) - uuids.length);
    const group = Array.from({ length }, (): Uuid | undefined => candidates.next().value).flatMap((uuid) => uuid ?? []);
    if (group.length === 0) break;
    await calls.run(() => batch.load(group));
    uuids.push(...group);
  }
  return uuids;
};

/**
 * Writes matches until the new values, or the children that are deleted with them, fill a batch. Returns their number.
 */
const writeBatch = async (
  transaction: ApplicationTransaction,
  matches: readonly Uuid[],
  { changes, writeEntry }: BatchedWrite,
): Promise<number> => {
  const { batch } = transaction;
  const [startBytes, changeBytes] = [batch.loadedBytes, sizeOf(changes)];
  let done = 0;
  for (const uuid of matches) {
    await writeEntry(transaction, uuid);
    done += 1;
    // A read applies the cascades, and so loads the children.
    if (changes === undefined) await transaction.get(uuid);
    if (batch.loadedBytes - startBytes + done * changeBytes >= REPLICA_LIMITS.batchBytesMax) break;
  }
  return done;
};
