import { type ChangeId, type EntryState, isElsewhere, type Seen } from "@concordat/crdt";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { isErased } from "../database/erased-tombstone.js";
import { firstSequenceInGrace } from "../database/history-arrivals.js";
import { parseHistoryRecord } from "../database/history-record.js";
import { uuidsIn } from "../database/rows.js";
import { readStates } from "../database/stored-state.js";
import { isUnsent, RecordRemoval, type RemovalContext, readRecordsAt } from "./record-removal.js";

/**
 * Returns a test for the expired records that stay. Those are the records that no full partner has received, and the
 * records that have only just arrived.
 */
export const keptRecordTest = async (
  { fullPartners }: RemovalContext,
  database: Database,
): Promise<(record: EntryState, sequence: number) => boolean> => {
  const grace = database.gracePeriod?.();
  const firstInGrace = grace ? await firstSequenceInGrace(database.store, grace) : Number.POSITIVE_INFINITY;
  // A partner that never pulls from this node would be awaited forever.
  const isAwaited = (change: ChangeId): boolean =>
    !fullPartners().isShared(change) && !fullPartners().isEverywhere(change);
  // An application may open a site without connecting it, so a site cannot rely on its list of partners.
  return ({ createdAt }, sequence) =>
    sequence >= firstInGrace || isAwaited(createdAt) || (database.site !== undefined && isUnsent(database, createdAt));
};

/**
 * Removes those of the transactions at `times` that describe an entry whose values have been purged, because a record
 * must not keep what the purge has erased. The caller must hold the write lock.
 */
export const removeOrphanedRecords = async (
  context: RemovalContext,
  database: Database,
  times: readonly number[],
  { nowMicros, seen, throughMicros }: { nowMicros?: number; seen: Seen; throughMicros: number },
): Promise<void> => {
  const isGone = (entry: EntryState | undefined): boolean =>
    entry === undefined || isErased(database, entry, seen, throughMicros);
  const batch = new WriteBatch(database);
  const removal = new RecordRemoval(context, batch, nowMicros);
  for (const micros of times) {
    const states = (await readRecordsAt(database, micros)).filter((state) => !isElsewhere(state));
    const records = states.flatMap((state) => parseHistoryRecord(state) ?? []);
    const described = records.flatMap(({ created, written }) => [...uuidsIn(created), ...uuidsIn(written)]);
    if ((await readStates(database, described)).some(isGone)) for (const state of states) removal.add(state);
  }
  await removal.finish();
  await batch.commit();
};
