import {
  type ChangeId,
  contextOver,
  type EntryState,
  newestChangesByServer,
  registerOf,
  type Tombstone,
  type Version,
} from "@concordat/crdt";
import { anonymousChangeIn } from "../batch/own-change.js";
import type { WriteBatch } from "../batch/write-batch.js";

export interface RepairChanges {
  readonly ownChange: () => ChangeId;
  /** Whether a change that is added now would have a timestamp in the future. */
  readonly isAhead: boolean;
}

/**
 * Returns a tombstone for `creation` that lists the values that `deletions` had not seen as a conflict. Returns
 * `undefined` if a partner has to make the deletion instead.
 */
export const deletedWithConflict = (
  batch: WriteBatch,
  creation: EntryState,
  deletions: readonly Version[],
  { ownChange, isAhead }: RepairChanges,
): Tombstone | undefined => {
  // A deletion under this node's writer UUID would be treated as having seen this node's writes, so those writes
  // would not be listed as a conflict.
  const hasOwnWrites = newestChangesByServer(creation).has(batch.database.writerUuid);
  // A future timestamp under another server UUID could never be corrected.
  if (hasOwnWrites && isAhead) return undefined;
  const changeId = hasOwnWrites ? anonymousChangeIn(batch, creation) : ownChange();
  const context = contextOver(deletions, changeId.server);
  return { ...creation, kind: "tombstone", deletion: registerOf([{ changeId, value: undefined, context }]) };
};
