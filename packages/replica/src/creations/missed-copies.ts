import { type EntryState, hasUndone, isKnownTo, type Uuid, type Version, versionsOf } from "@concordat/crdt";
import type { WriteBatch } from "../batch/write-batch.js";
import { isCopyOf } from "../database/line-note.js";
import { deletedWithConflict, type RepairChanges } from "./deleted-with-conflict.js";

/**
 * Deletes each copy from version 2.0 whose source has a deletion that the copy had not seen. The copy is listed as a
 * conflict, just as a restore in place would be.
 */
export const deleteMissedCopies = (batch: WriteBatch, uuid: Uuid, changes: RepairChanges): void => {
  const creations = batch.creationsOf(uuid);
  for (const copy of creations.filter(({ kind }) => kind === "live")) {
    const missed = creations.flatMap((source) => (isCopyOf(copy, source) ? missedDeletionsOf(source, creations) : []));
    if (missed.every(({ changeId }) => hasUndone(copy, changeId))) continue;
    const tombstone = deletedWithConflict(batch, copy, [], changes);
    if (tombstone) batch.stage(tombstone);
  }
};

/** The change that made a copy has deleted `source` again, and has thereby replaced the deletions that it had seen. */
const missedDeletionsOf = (source: EntryState, creations: readonly EntryState[]): Version[] => {
  const deletions = source.kind === "tombstone" ? versionsOf(source.deletion) : [];
  const copies = creations.filter((one) => isCopyOf(one, source));
  const missed = deletions.filter((deletion) => !copies.some(({ createdAt }) => isKnownTo(deletion, createdAt)));
  return missed.length < deletions.length ? missed : [];
};
