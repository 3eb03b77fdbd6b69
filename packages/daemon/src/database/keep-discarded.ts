import type { Logger } from "@concordat/cluster/node";
import type { ReplicaOptions } from "@concordat/replica";
import { formatEntries } from "@concordat/system";
import type { DiscardedFiles } from "./discarded-files.js";

/** Returns an `onDiscard` handler that saves the entries to a file, and logs the file's path. */
export const keepDiscarded =
  (files: DiscardedFiles, logger: Logger): NonNullable<ReplicaOptions["onDiscard"]> =>
  async (discarded, cause) => {
    if (cause === "removed") {
      const { path, entries } = await files.writeRemoved(discarded);
      const message = `removed ${formatEntries(entries)} that other nodes deleted while this node was offline, and saved a copy to ${path}`;
      logger.info({ event: "removed_exported", path, entries }, message);
      return;
    }
    const { path, entries } = await files.write(discarded);
    logger.warn(
      { event: "discarded_exported", path, entries },
      `discarded changes to ${formatEntries(entries)} that only this node had, and saved them to ${path}`,
    );
  };
