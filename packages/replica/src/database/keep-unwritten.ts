import { CommitBuilder } from "./commit-builder.js";
import type { Database } from "./database.js";
import type { ReplicaContext } from "./replica-context.js";

/**
 * Persists the metadata that has changed since the last commit, such as pull times and how far each partner has
 * confirmed this node's history. The caller must hold the write lock.
 */
export const keepUnwritten = async (database: Database): Promise<void> => {
  await new CommitBuilder(database).commit(database.takeUnwritten({ last: true })).catch(() => undefined);
};

/**
 * Durably records that a partner has been sent a full copy of the data. The record cannot wait for the next commit,
 * because this node may stop before then, and the partner may never send an acknowledgement.
 */
export const recordCopy = async ({ served, writeLock }: ReplicaContext, database: Database): Promise<void> => {
  if (database.hasReplicated) return;
  await writeLock.run(async () => {
    if (database !== served.current) return;
    database.observeCopied();
    await keepUnwritten(database);
  });
};
