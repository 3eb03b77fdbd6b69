import { type Ruv, type ServerUuid, seenIn } from "@concordat/crdt";
import type { Disk } from "../disk/disk.js";
import { storedWriters } from "../disk/stored-states.js";
import type { World } from "./world.js";

/**
 * Returns the writer that a machine may keep if it starts on `disk` without a marker, or `undefined` if the disk is
 * within its budget of writers.
 *
 * This is the price of the budget (docs/internals/guarantees.md). A rollback or a copy of such a disk can fork its
 * history, exactly as a snapshot with memory does. It is therefore made only in the runs that have such snapshots, and
 * is checked by their rules.
 */
export const writerOverBudget = (
  { plan }: World,
  disk: Disk,
  { ruv, server }: { readonly ruv: Ruv; readonly server: ServerUuid },
): ServerUuid | undefined => {
  if (plan.writerBudget === undefined) return undefined;
  const writers = storedWriters(disk, server);
  if (writers.length < plan.writerBudget) return undefined;
  // A writer that the observed vector lacks has only just made its first commit.
  const newestMicros = (writer: ServerUuid): number => (ruv.has(writer) ? seenIn(ruv)(writer) : Infinity);
  return writers.reduce((newest, writer) => (newestMicros(writer) > newestMicros(newest) ? writer : newest));
};
