import type { CompactOptions, CompactOutcome, Replica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { CommandError } from "@concordat/system";
import { isReadOnly } from "./database-copy.js";
import type { DiscardedFile } from "./discarded-files.js";
import { formerContentOf, type LeftContent, type PlaceContext } from "./former-content.js";

/** The result of compacting a node's database and the other files in its directory. */
export type NodeCompactOutcome =
  | (Extract<CompactOutcome, { kind: "compacted" }> & {
      /**
       * The files of discarded entries that remain after compaction, because they contain entries that were never
       * deleted.
       */
      readonly discardedFiles: readonly DiscardedFile[];
      /** All locations that may still contain deleted data. */
      readonly left: readonly LeftContent[];
    })
  | Extract<CompactOutcome, { kind: "refused" }>;

/** Rewrites the database, and erases deleted entries from the other files in the database directory. */
export const compactNode = async (
  replica: Replica,
  places: Omit<PlaceContext, "replica">,
  options: CompactOptions,
): Promise<NodeCompactOutcome> => {
  const clear = await formerContentOf({ ...places, replica });
  // Purge first, so that the compaction also removes data that has expired since the last hourly purge.
  await outcomeOf(replica.purge());
  const outcome = await outcomeOf(replica.compact(options));
  if (outcome.kind === "refused") return outcome;
  const left = await clear();
  const discardedFiles = left.flatMap(({ path, entries }) => (entries === undefined ? [] : [{ path, entries }]));
  return { ...outcome, discardedFiles, left };
};

/**
 * Compacts the database of a stopped node.
 *
 * @param replica the replica opened from `dbPath`
 * @param backupDirectory the directory configured in `[backup]`
 */
export const compactStopped = async (
  replica: Replica,
  dbPath: string,
  options: CompactOptions,
  backupDirectory?: string,
): Promise<NodeCompactOutcome> => {
  if (await isReadOnly(dbPath))
    throw new CommandError(`Cannot compact ${dbPath}, because it is mounted read-only.`, {
      code: "unwritable",
      remedy: "Remount it read-write.",
    });
  return compactNode(replica, { dbPath, backupDirectory }, options);
};
