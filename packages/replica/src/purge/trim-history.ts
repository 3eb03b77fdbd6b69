import { encodeText } from "@concordat/protocol";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { isHistoryRecord, parseHistoryRecord } from "../database/history-record.js";
import { historySettingsOf } from "../database/history-settings.js";
import { behind } from "../database/key-space.js";
import { RECORD_RANGE } from "../database/record-uuid.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { storedEntryOf } from "../database/rows.js";
import { firstPageOf } from "../database/snapshot-reads.js";
import { stateOfRecord } from "../database/stored-state.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { RecordRemoval } from "./record-removal.js";

/** An upper bound for the size of a gap notice excluding the names of its area and area attribute. */
const NOTICE_BYTES = 128;

/**
 * Returns the number of bytes by which the records exceed their size limit. The result is zero or negative if the
 * records are within the limit.
 */
export const excessOfHistory = ({ rules, state }: Database): number =>
  (state.history?.bytes ?? 0) - (historySettingsOf(rules)?.bytesMax ?? Number.POSITIVE_INFINITY);

/**
 * Removes the oldest transactions from the history until it fits into its size limit. Each page is a separate commit,
 * so other writers can run in between. If a record is removed before a partner has received it, a notice tells that
 * partner that it is missing.
 */
export const trimHistory = async (context: ReplicaContext): Promise<void> => {
  let reached: Uint8Array | undefined;
  let removedMicros: number | undefined;
  const trimPage = async (): Promise<boolean> => {
    const database = context.database();
    const page = await firstPageOf(database.store, behind(RECORD_RANGE, reached), REPLICA_LIMITS.purgedEntriesMax);
    const batch = new WriteBatch(database);
    const removal = new RecordRemoval(context, batch);
    let excess = excessOfHistory(database);
    let hasMore = page.more;
    for (const { key, value } of page.rows) {
      const { record } = storedEntryOf(value);
      const state = stateOfRecord(database, record);
      reached = key;
      if (!isHistoryRecord(state)) continue;
      // Remove the transaction's remaining records too. Otherwise a revert could undo half of the transaction and
      // appear to be complete.
      if (excess <= 0 && state.createdAt.ts !== removedMicros) {
        hasMore = false;
        break;
      }
      const noticeCount = removal.notices.size;
      removal.add(state);
      removedMicros = state.createdAt.ts;
      excess -= record.length;
      if (removal.notices.size === noticeCount) continue;
      const area = parseHistoryRecord(state)?.area;
      excess += NOTICE_BYTES + encodeText(`${area?.attribute}${area?.name}`).length;
    }
    await removal.finish();
    await batch.commit();
    return hasMore;
  };
  let hasMore = true;
  while (hasMore && !context.closing.aborted) hasMore = await context.writeLock.run(trimPage);
};
