import { type ChangeId, seenIn } from "@concordat/crdt";
import { ReplicaError } from "../api/replica-error.js";
import type { Database } from "../database/database.js";
import { hasLostChange } from "../database/lost-change.js";

/**
 * Checks that the node still has the previous batch of a job that writes in several transactions. Call it inside each
 * transaction, so that no restore can come between the check and the write. A refresh that has merged the batch passes.
 *
 * Returns the change to check next if this batch writes nothing. For a job without a previous batch, that is the node's
 * newest change, because the job skips the entries that earlier changes have already made right.
 *
 * @throws ReplicaError `database_replaced`.
 */
export const expectPreviousBatch = (database: Database, previous: ChangeId | undefined): ChangeId => {
  const { latestWriter, state } = database;
  if (previous === undefined) return { server: latestWriter, ts: seenIn(state.ruv)(latestWriter) };
  if (!hasLostChange(database, previous)) return previous;
  throw new ReplicaError(
    "database_replaced",
    "The job was stopped, because the database was restored or replaced, and now lacks the previous batch. Earlier " +
      "batches may have survived, or may return from a partner, so a second run can repeat increments. Check the data " +
      "before you run the job again.",
  );
};
