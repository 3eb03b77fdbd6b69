import type { Uuid } from "@concordat/crdt";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { isHistoryRecord } from "../database/history-record.js";
import { historySettingsOf } from "../database/history-settings.js";
import { behind } from "../database/key-space.js";
import { RECORD_RANGE } from "../database/record-uuid.js";
import { storedEntryOf } from "../database/rows.js";
import { firstPageOf } from "../database/snapshot-reads.js";
import { stateOfRecord } from "../database/stored-state.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { PurgeContext } from "./purge.js";

/** Returns the number of bytes by which the records exceed their size limit. It is not positive if they fit. */
export const excessOfHistory = ({ rules, state }: Database): number =>
  (state.history?.bytes ?? 0) - (historySettingsOf(rules)?.bytesMax ?? Number.POSITIVE_INFINITY);

/**
 * Removes the oldest transactions from the history until it fits into its size limit. Each page is a separate commit,
 * so other writers can run in between.
 */
export const trimHistory = async (context: PurgeContext, signal: AbortSignal): Promise<void> => {
  let reached: Uint8Array | undefined;
  let removedMicros: number | undefined;
  const trimPage = async (): Promise<boolean> => {
    const database = context.database();
    const page = await firstPageOf(database.store, behind(RECORD_RANGE, reached), REPLICA_LIMITS.purgedEntriesMax);
    const removed: Uuid[] = [];
    let excess = excessOfHistory(database);
    let hasMore = page.more;
    for (const { key, value } of page.rows) {
      const { record } = storedEntryOf(value);
      const state = stateOfRecord(database, record);
      reached = key;
      if (!isHistoryRecord(state)) continue;
      // The rest of a transaction goes too, because a revert of half a transaction would look complete.
      if (excess <= 0 && state.createdAt.ts !== removedMicros) {
        hasMore = false;
        break;
      }
      removed.push(state.uuid);
      removedMicros = state.createdAt.ts;
      excess -= record.length;
    }
    const batch = new WriteBatch(database);
    await batch.load(removed);
    for (const uuid of removed) batch.remove(uuid);
    await batch.commit();
    return hasMore;
  };
  let hasMore = true;
  while (hasMore && !signal.aborted) hasMore = await context.writeLock.run(trimPage);
};
