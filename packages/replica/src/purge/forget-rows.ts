import type { ServerUuid } from "@concordat/crdt";
import type { KeyRange, Operation, Row } from "@concordat/storage";
import { CommitBuilder } from "../database/commit-builder.js";
import type { Database } from "../database/database.js";
import { commitsBefore, historiesFrom, historyBefore, numberOfKey, wholeHistoryOf } from "../database/key-space.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { firstPageOf, removalsOfRows } from "../database/snapshot-reads.js";
import { isWriterOf } from "../database/writer-uuid.js";
import { type ForgetScope, forgetHistoryOperations, ownCommitBefore } from "../lineage/own-history.js";
import { newestChangeBy, newestShared } from "../lineage/own-writers.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { forgetMissedDeletions } from "./missed-deletions.js";

/**
 * Removes old bookkeeping rows whose only purpose is to let partners resume. A partner that reconnects later is served
 * by a full scan, which is always correct. Each page is a separate commit, so other writers can run in between. See
 * ./README.md.
 */
export const forgetRows = async (context: ReplicaContext, scope: ForgetScope): Promise<void> => {
  // Store the agreements now. An idle node makes no other commit that would store them, and they are needed if its disk
  // is copied.
  await inPages(context, async ({ agreements }) => agreements.takeOperations());
  await inPages(context, (database) => forgetMissedDeletions(database, scope.throughMicros));
  // Remove the history of local commits last, because it is used to determine the age of the other rows.
  await inPages(context, (database) => forgetCommits(database, scope));
  await inPages(context, (database) => forgetHistoryOperations(database, database.writerUuid, scope));
  await inPages(context, (database) => forgetHistoryOperations(database, database.serverUuid, scope));
  await inPages(context, (database) => forgetFormerHistory(database, scope));
};

/** Repeatedly calls `page` under the write lock and commits its operations, until it returns no more operations. */
const inPages = async (
  { closing, database, writeLock }: ReplicaContext,
  page: (database: Database) => Promise<readonly Operation[]>,
): Promise<void> => {
  let hasMore = true;
  while (hasMore && !closing.aborted) {
    hasMore = await writeLock.run(async () => {
      const operations = await page(database());
      await new CommitBuilder(database()).commit(operations);
      return operations.length > 0;
    });
  }
};

/**
 * Returns the operations that remove the stored random IDs of old commits. The newest of the old commits is kept for
 * partners that were in sync at that time.
 */
const forgetCommits = async (
  database: Database,
  { throughMicros, sequenceMax }: ForgetScope,
): Promise<readonly Operation[]> => {
  const own = await ownCommitBefore(database, database.latestWriter, throughMicros + 1);
  const sequence = Math.max(database.feedMarks.sequenceBefore(throughMicros), own?.sequence ?? 0);
  return removalsOfRows(await firstRows(database, commitsBefore(Math.min(sequence, sequenceMax))));
};

/**
 * Returns the operations that remove the commits made under former server UUIDs. Withdrawn commits are kept forever,
 * because a partner that has them may appear at any time.
 */
const forgetFormerHistory = async (
  database: Database,
  { throughMicros }: ForgetScope,
): Promise<readonly Operation[]> => {
  for (let from = 0; ;) {
    const [row] = await firstRows(database, historiesFrom(from), 1);
    if (row === undefined) return [];
    const index = numberOfKey(row.key);
    const server = database.table.at(index) as ServerUuid;
    const after = database.withdrawn.get(server);
    // Remove the newest commits first, because a gap before a recorded commit would look like a fork.
    const range = { ...(after === undefined ? wholeHistoryOf(index) : historyBefore(index, after + 1)), reverse: true };
    const rows = isHistoryInUse(database, server, throughMicros) ? [] : await firstRows(database, range);
    if (rows.length > 0) return removalsOfRows(rows);
    from = index + 1;
  }
};

/**
 * Returns whether the commits of `server` are still needed to detect a fork or to correct timestamps.
 */
const isHistoryInUse = (database: Database, server: ServerUuid, throughMicros: number): boolean => {
  const { inherited, serverUuid, writerUuid } = database;
  if (server === writerUuid) return true;
  const newestMicros = newestChangeBy(database, server);
  if (inherited?.writers.includes(server)) return newestMicros > Math.min(throughMicros, newestShared(database));
  return isWriterOf(serverUuid, server) && newestMicros > throughMicros;
};

const firstRows = async ({ store }: Database, range: KeyRange, rowsMax?: number): Promise<readonly Row[]> =>
  (await firstPageOf(store, range, rowsMax ?? REPLICA_LIMITS.forgottenRowsMax)).rows;
