import {
  type ChangeId,
  causalChangesOfAttribute,
  compareChangeIds,
  contextOver,
  type EntryState,
  isKnownTo,
  RESENT,
  registerOf,
  versionsOf,
} from "@concordat/crdt";

/*
 * A node adds the note `RESENT` to a creation that another node may have made from the same `create` of a client. Like
 * the removal stamp, the note is a removal under two merge types, so every release keeps it and hides it from readers.
 *
 * A change writes the note again if its removals and its deletion concern only this creation.
 */

const UUID_VERSION_AT = "00000000-0000-".length;

/** Returns whether a client may have chosen the UUID. Clients use version 8, `save` uses 4, and `create` uses 7. */
export const hasClientUuid = ({ conflictOf, uuid }: EntryState): boolean =>
  (conflictOf ?? uuid)[UUID_VERSION_AT] === "8";

export const isResent = (creation: EntryState): boolean => creation.attributes.has(RESENT) && hasClientUuid(creation);

/** Writes the note, which confines the removals of the change `at`, and all deletions that `creation` has. */
export const withResentNote = <E extends EntryState>(creation: E, at: ChangeId): E => {
  const deletions = creation.kind === "tombstone" ? versionsOf(creation.deletion) : [];
  const known = [...causalChangesOfAttribute(creation.attributes.get(RESENT) ?? {}), ...deletions];
  const register = registerOf([{ changeId: at, value: undefined, context: contextOver(known, at.server) }]);
  const note = { register, named: new Map([[RESENT, register]]) };
  return { ...creation, attributes: new Map(creation.attributes).set(RESENT, note) };
};

/** Returns whether a removal or a deletion in `creation` must not be repeated in the UUID's other creations. */
export const isConfined = (creation: EntryState, change: ChangeId): boolean => {
  const note = creation.attributes.get(RESENT)?.register;
  // The note that a creation is made with says nothing about the other writes of that change.
  const later = note
    ? versionsOf(note).filter(({ changeId }) => compareChangeIds(changeId, creation.createdAt) !== 0)
    : [];
  return later.some((version) => isKnownTo(version, change));
};
