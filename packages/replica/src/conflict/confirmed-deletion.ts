import {
  type ChangeId,
  compareChangeIds,
  deletedEntry,
  REMOVED,
  type Tombstone,
  undeletedEntry,
} from "@concordat/crdt";
import { parentOf } from "../areas/parents.js";
import { removalStamp } from "../batch/removal-stamp.js";
import type { Database } from "../database/database.js";

/**
 * Deletes a deleted creation again, so that the deletion covers its lost updates. A child also gets a removal stamp.
 * Without a history record, its deletion would otherwise look like the completion of an interrupted cascade.
 */
export const confirmedDeletion = (database: Database, tombstone: Tombstone, changeId: ChangeId): Tombstone => {
  if (!parentOf(database, undeletedEntry(tombstone))?.cascades) return deletedEntry(tombstone, changeId);
  const stamp = removalStamp(tombstone.attributes.get(REMOVED), changeId);
  return deletedEntry({ ...tombstone, attributes: new Map(tombstone.attributes).set(REMOVED, stamp) }, changeId);
};

/** Returns whether `deletion` has also written the removal stamp of `tombstone`, which a cascade never does. */
export const isStampedBy = (tombstone: Tombstone, deletion: ChangeId): boolean => {
  const stamp = tombstone.attributes.get(REMOVED)?.register;
  return stamp !== undefined && compareChangeIds(stamp.changeId, deletion) === 0;
};
