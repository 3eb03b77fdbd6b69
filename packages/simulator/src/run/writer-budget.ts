import { type Ruv, type ServerUuid, seenIn } from "@concordat/crdt";
import type { Disk } from "../disk/disk.js";
import { storedWriters } from "../disk/stored-states.js";
import type { World } from "./world.js";

/**
 * Returns the writer UUID that a machine may reuse if it starts on `disk` without a marker, or `undefined` if the disk
 * has not reached its limit on writer UUIDs (`writerBudget`). The drawback of that limit is that a writer UUID is
 * reused (docs/guarantees.md). A rollback or a copy of such a disk can fork its history, exactly as a memory
 * snapshot does. Such a disk is therefore rolled back or copied only in runs with memory snapshots, where the checks
 * allow for forks.
 */
export const writerOverBudget = (
  { plan }: World,
  disk: Disk,
  { ruv, server }: { readonly ruv: Ruv; readonly server: ServerUuid },
): ServerUuid | undefined => {
  if (plan.writerBudget === undefined) return undefined;
  const writers = storedWriters(disk, server);
  if (writers.length < plan.writerBudget) return undefined;
  // If a writer is missing from the observed version vector, it has only just made its first commit.
  const newestMicros = (writer: ServerUuid): number => (ruv.has(writer) ? seenIn(ruv)(writer) : Infinity);
  return writers.reduce((newest, writer) => (newestMicros(writer) > newestMicros(newest) ? writer : newest));
};
