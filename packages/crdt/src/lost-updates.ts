import type { AttributeState } from "./attribute-state.js";
import { knownTo } from "./causal-context.js";
import { compareChangeIds } from "./change-id.js";
import { isElsewhere } from "./elsewhere.js";
import type { EntryState, LiveEntry, Tombstone } from "./entry-state.js";
import { filteredAttribute, unseenAttribute } from "./filtered-attribute.js";
import { ARCHIVED, isHiddenNote, REMOVED } from "./hidden-notes.js";
import { filteredRegister, type RegisterState, type Version, versionsOf } from "./register-state.js";
import { isUnseen, type Seen } from "./ruv.js";

/**
 * Returns the attributes with lost updates: values, elements or increments that were concurrent with all of the entry's
 * deletions. Returns `undefined` if there are none, or if a site has hidden the entry. A removal is a lost update
 * only if the entry was archived, because the archive still has the removed value. See ./README.md.
 *
 * @internal
 */
export const lostUpdates = (tombstone: Tombstone): ReadonlyMap<string, AttributeState> | undefined => {
  if (isElsewhere(tombstone)) return undefined;
  const known = knownToAny(tombstone);
  const isArchived = wasArchived(tombstone);
  let lost: Map<string, AttributeState> | undefined;
  for (const [name, state] of tombstone.attributes) {
    const unknown = unseenAttribute(state, known);
    // The stamp keeps the conflict listed after the removal of a set element or a map key has been purged.
    const countsRemovals = isArchived && (name === REMOVED || !isHiddenNote(name));
    if (unknown === undefined || !(countsRemovals || hasUnseenValue(state, known))) continue;
    lost ??= new Map();
    // A client's row also includes the increments that the deletion had seen, so it means nothing on its own.
    lost.set(name, state.counter?.clients ? state : unknown);
  }
  return lost;
};

const wasArchived = ({ attributes, deletion }: Tombstone): boolean => {
  const note = attributes.get(ARCHIVED)?.register;
  const isDeletion = ({ changeId }: Version): boolean =>
    versionsOf(deletion).some((one) => compareChangeIds(one.changeId, changeId) === 0);
  return note !== undefined && versionsOf(note).some(isDeletion);
};

/**
 * Returns a tombstone's content as a live entry. If a register has values that were written concurrently with the
 * deletions, only those values are kept, so that they win over the values that the deleting writer had seen.
 *
 * @internal
 */
export const undeletedEntry = ({ deletion, ...tombstone }: Tombstone): LiveEntry => {
  const known = knownToAny({ deletion, ...tombstone });
  const kept = (register: RegisterState): RegisterState =>
    filteredRegister(register, ({ changeId, value }) => value !== undefined && isUnseen(changeId, known)) ?? register;
  const attributes = new Map<string, AttributeState>();
  for (const [name, { register, map, ...others }] of tombstone.attributes) {
    const keys = map && new Map([...map.keys].map(([key, one]) => [key, kept(one)]));
    attributes.set(name, { ...others, register: register && kept(register), map: keys && { keys } });
  }
  return { ...tombstone, kind: "live", attributes };
};

/**
 * Returns the entries that share a UUID with `tombstone` and were deleted by the same change, including `tombstone`
 * itself.
 *
 * @internal
 */
export const deletedWith = (tombstone: Tombstone, creations: readonly EntryState[]): Tombstone[] => {
  const isSame = ({ changeId }: Version) =>
    versionsOf(tombstone.deletion).some((one) => compareChangeIds(one.changeId, changeId) === 0);
  return creations.filter((one): one is Tombstone => one.kind === "tombstone" && versionsOf(one.deletion).some(isSame));
};

/** Returns whether `state` has a value, element or increment that the version vector `seen` does not cover. */
export const hasUnseenValue = (state: AttributeState, seen: Seen): boolean =>
  filteredAttribute(state, {
    register: (one) => filteredRegister(one, ({ changeId, value }) => value !== undefined && isUnseen(changeId, seen)),
    element: (element) => (element.present && isUnseen(element.changeId, seen) ? element : undefined),
    total: (change) => isUnseen(change, seen),
  }) !== undefined;

export const knownToAny = ({ deletion }: Tombstone): Seen => {
  const [first, ...others] = versionsOf(deletion).map(knownTo);
  if (first === undefined || others.length === 0) return first ?? (() => 0);
  return (server) => Math.max(first(server), ...others.map((known) => known(server)));
};
