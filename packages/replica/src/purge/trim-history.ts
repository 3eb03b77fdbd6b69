import type { ChangeId, Uuid } from "@concordat/crdt";
import { encodeText } from "@concordat/protocol";
import { ownChangeIn } from "../batch/own-change.js";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { raisedFloor } from "../database/history-floor.js";
import { type GapNotice, gapNoticeState, isHistoryRecord, parseHistoryRecord } from "../database/history-record.js";
import { historySettingsOf } from "../database/history-settings.js";
import { behind } from "../database/key-space.js";
import { noticeUuidOf, RECORD_RANGE } from "../database/record-uuid.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { storedEntryOf } from "../database/rows.js";
import { firstPageOf } from "../database/snapshot-reads.js";
import { stateOfRecord } from "../database/stored-state.js";
import { isWriterOf } from "../database/writer-uuid.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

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
 * so other writers can run in between. If a record is removed before any partner has received it, a gap notice tells
 * the partners that it is missing.
 */
export const trimHistory = async (context: ReplicaContext): Promise<void> => {
  let reached: Uint8Array | undefined;
  let removedMicros: number | undefined;
  const trimPage = async (): Promise<boolean> => {
    const database = context.database();
    const page = await firstPageOf(database.store, behind(RECORD_RANGE, reached), REPLICA_LIMITS.purgedEntriesMax);
    const removed: Uuid[] = [];
    const notices = new Map<string | undefined, GapNotice>();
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
      removed.push(state.uuid);
      removedMicros = state.createdAt.ts;
      excess -= record.length;
      const unsent = !context.live().readOnly && isUnsent(database, state.createdAt) && parseHistoryRecord(state);
      if (!unsent) continue;
      const { area } = unsent;
      if (!notices.has(area?.name)) excess += NOTICE_BYTES + encodeText(`${area?.attribute}${area?.name}`).length;
      notices.set(area?.name, { area, untilMicros: removedMicros });
    }
    const batch = new WriteBatch(database);
    await batch.load(removed);
    for (const uuid of removed) batch.remove(uuid);
    batch.builder.addOperations(await raisedFloor(database.store, removedMicros ?? 0));
    await addNotices(batch, [...notices.values()]);
    await batch.commit();
    return hasMore;
  };
  let hasMore = true;
  while (hasMore && !context.closing.aborted) hasMore = await context.writeLock.run(trimPage);
};

/**
 * Returns whether the change was made on this node and no partner has confirmed it yet. Returns false on a node that
 * has never replicated.
 */
const isUnsent = (database: Database, { server, ts }: ChangeId): boolean =>
  isWriterOf(database.serverUuid, server) && ts > database.agreements.untilMicros() && database.hasReplicated;

/** Writes the notices that tell other nodes which records are missing. */
export const addNotices = async (batch: WriteBatch, notices: readonly GapNotice[]): Promise<void> => {
  if (notices.length === 0) return;
  const changeId = ownChangeIn(batch)();
  const states = notices.map((notice, at) => gapNoticeState(noticeUuidOf(changeId, at), changeId, notice));
  await batch.loadFor(states);
  for (const state of states) batch.add(state);
};
