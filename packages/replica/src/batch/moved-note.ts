import { type ChangeId, compareChangeIds, type EntryState, elementKey, MOVED } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { withElements } from "../merge-type/merge-type-writes.js";

/*
 * A write to an entry with several creations stores its values in the first creation, and removes the old values from
 * the others. A partner may receive those removals before the new values, and must not take them for an application's.
 *
 * The note is a set with one removed element for each such change. Readers do not see it. A value leaves a creation
 * only once, so the note stays small although it is never purged.
 */

/** Notes that the removals of the change `at` in `creation` concern only that creation. */
export const withMovedNote = <E extends EntryState>(creation: E, at: ChangeId): E => {
  const note = withElements(creation.attributes.get(MOVED) ?? {}, [elementKey(encodeValue(at.ts))], {
    changeId: at,
    present: false,
  });
  return { ...creation, attributes: new Map(creation.attributes).set(MOVED, note) };
};

/** Returns whether `creation` has that note for `removal`. */
export const isMoved = ({ attributes }: EntryState, removal: ChangeId): boolean =>
  [...(attributes.get(MOVED)?.set?.elements.values() ?? [])].some(
    ({ changeId }) => compareChangeIds(changeId, removal) === 0,
  );
