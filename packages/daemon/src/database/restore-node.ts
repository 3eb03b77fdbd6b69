import { nodeIdentity } from "@concordat/cluster/certificates";
import type { Config } from "@concordat/config";
import { type RestoreOptions, type RestoreOutcome, restoreStorage } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { DiscardedFiles } from "./discarded-files.js";
import { nodeStorage } from "./node-storage.js";

export interface RestoreNodeOptions extends RestoreOptions {
  /** Called with the path and entry count of the file that preserves the entries missing from the backup. */
  readonly onKept: (path: string, entries: number) => void;
}

/** Restores a stopped node. Throws `storage_locked` if it is running. */
export const restoreNode = async (
  config: Config,
  { onKept, ...options }: RestoreNodeOptions,
): Promise<RestoreOutcome> => {
  const outcome = await outcomeOf(
    restoreStorage({
      ...options,
      storage: await nodeStorage(config),
      onDiscard: async (entries) => {
        const kept = await (await DiscardedFiles.in(config.dbPath)).write(entries);
        onKept(kept.path, kept.entries);
      },
    }),
  );
  // Without any file, db_path would look like an empty mount point, and a member would not start.
  if (outcome.kind === "restored" && config.storage.type === "postgres" && config.replication)
    await nodeIdentity(config);
  return outcome;
};
