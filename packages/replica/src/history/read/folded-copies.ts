import {
  deletedEntry,
  type EntryState,
  LINE,
  lostUpdates,
  RESTORED,
  restoredEntry,
  sameCreation,
  versionsOf,
} from "@concordat/crdt";
import { type CreationKey, creationKeyOf } from "../../database/creation-key.js";
import { hasCopy, isCopyOf, type LineMember, lineOf } from "../../database/line-note.js";
import type { LoggedChange } from "./logged-change.js";

/*
 * Version 2.0 and earlier restored an entry as a copy. The history reads such a copy as if the original creation had been
 * restored in place, provided that the copy has all of the entry's writes.
 */

export interface FoldedCreations {
  readonly creations: readonly EntryState[];
  /** Maps the key of each folded copy to the key of its original. */
  readonly originals?: ReadonlyMap<CreationKey, CreationKey>;
}

/** Replaces each complete copy and its sources with one creation, which has the original's `createdAt`. */
export const foldCopies = (held: readonly EntryState[]): FoldedCreations => {
  const copies = held.filter((one) => lineOf(one).length > 0 && !hasCopy(one, held));
  const complete = copies.filter((copy) => isComplete(copy, copies, held));
  if (complete.length === 0) return { creations: held };
  const originals = new Map<CreationKey, CreationKey>();
  for (const [original, ...others] of complete.map(lineOf))
    for (const { createdAt } of others)
      originals.set(creationKeyOf(createdAt), creationKeyOf((original as LineMember).createdAt));
  const creations = held.filter((one) => !hasCopy(one, complete));
  return { creations: creations.map((one) => (complete.includes(one) ? asOriginal(one) : one)), originals };
};

/** Makes recorded changes refer to the originals instead of their folded copies. */
export const withOriginals = (changes: LoggedChange[], { originals }: FoldedCreations): LoggedChange[] =>
  originals === undefined
    ? changes
    : changes.map((change) => {
        const creations = [...new Set(change.creations.map((key) => originals.get(key) ?? key))];
        const isFewer = creations.length < change.creations.length;
        const fields = isFewer ? change.fields.map((one) => ({ ...one, beforeByCreation: undefined })) : change.fields;
        const isRestore = change.action === "returned" && originals.has(creationKeyOf(change.record.changeId));
        return { ...change, action: isRestore ? "restored" : change.action, creations, fields };
      });

/** Returns whether `copy` is the only successor of a single original, and no write has reached its sources since. */
const isComplete = (copy: EntryState, copies: readonly EntryState[], held: readonly EntryState[]): boolean => {
  const line = lineOf(copy);
  const isShared = copies.some(
    (other) => other !== copy && lineOf(other).some((one) => line.some((own) => sameCreation(one, own))),
  );
  const isUntouched = (source: EntryState): boolean =>
    source.kind === "tombstone" &&
    lostUpdates(source) === undefined &&
    versionsOf(source.deletion).every(({ changeId }) => line.some((one) => sameCreation(one, { createdAt: changeId })));
  return (
    !isShared &&
    line.slice(1).every(({ role }) => role !== "original") &&
    held.filter((one) => isCopyOf(copy, one)).every(isUntouched)
  );
};

const asOriginal = (copy: EntryState): EntryState => {
  const line = lineOf(copy);
  const restoredAt = line.findLast(({ role }) => role === "restore")?.createdAt;
  const isInPlace = restoredAt === undefined || copy.attributes.has(RESTORED);
  const attributes = new Map((isInPlace ? copy : restoredEntry(deletedEntry(copy, restoredAt), restoredAt)).attributes);
  attributes.delete(LINE);
  return { ...copy, createdAt: (line[0] as LineMember).createdAt, attributes };
};
