import { type AttributeState, causalChangesOfAttribute, kindsOf } from "./attribute-state.js";
import { type CausalChange, contextOver, knownTo, NO_CONTEXT } from "./causal-context.js";
import type { ChangeId } from "./change-id.js";
import type { EntryState, Tombstone } from "./entry-state.js";
import { type AttributeFilter, filteredAttribute } from "./filtered-attribute.js";
import { mergedMap } from "./keyed-state.js";
import { knownToAny } from "./lost-updates.js";
import { mergeEntry } from "./merge-entry.js";
import { mergeRegisters, type RegisterState, registerOf, type Version, versionsOf } from "./register-state.js";
import { isUnseen, type Seen } from "./ruv.js";
import type { ElementKey, SetElement } from "./set-state.js";
import type { ServerUuid } from "./uuid.js";

/**
 * Rewrites the deletions and element tombstones that are due for purging, using `changeId`, which must be later than
 * all changes in `entry`. This prevents them from being purged before all nodes have received them. Returns `entry`
 * itself if nothing is due.
 *
 * An element tombstone is left unchanged if it won over a concurrent write or its attribute has several merge types,
 * because such a tombstone is not purged. Element tombstones in a deleted entry are left unchanged too, because the
 * deletion covers them. See packages/replica/src/replacement/README.md.
 *
 * @internal
 */
export const renewedRemovals = (
  entry: EntryState,
  isDue: (changeId: ChangeId) => boolean,
  changeId: ChangeId,
): EntryState => {
  if (entry.kind === "tombstone") {
    const deletion = renewedDeletion(entry.deletion, isDue, changeId);
    return deletion === entry.deletion ? entry : { ...entry, deletion };
  }
  const attributes = replaced(entry.attributes, (state) => renewedTombstones(state, isDue, changeId));
  return attributes === entry.attributes ? entry : { ...entry, attributes };
};

/**
 * Gives an attribute's element tombstones a new change ID. An attribute with several merge types is skipped, because a
 * newer tombstone could hide another type.
 */
const renewedTombstones = (
  state: AttributeState,
  isDue: (changeId: ChangeId) => boolean,
  changeId: ChangeId,
): AttributeState => {
  if (kindsOf(state) > 1) return state;
  const { register, set, map, named } = state;
  const renewed = (one: RegisterState): RegisterState =>
    one.value === undefined && one.siblings.length === 0 && isDue(one.changeId) ? removalOver([one], changeId) : one;
  const element = (one: SetElement): SetElement =>
    one.present || !isDue(one.changeId) ? one : { changeId, present: false };
  if (register) return renewed(register) === register ? state : { register: renewed(register) };
  if (set) {
    const elements = replaced(set.elements, element);
    return elements === set.elements ? state : { set: { elements } };
  }
  if (map) {
    const keys = replaced(map.keys, renewed);
    return keys === map.keys ? state : { map: { keys } };
  }
  const states = named && replaced(named, renewed);
  return states === named ? state : { named: states };
};

/**
 * Recreates the removals that a replica has purged, as new changes by `changeId.server`. Returns `undefined` if nothing
 * was removed. See packages/replica/src/replacement/README.md.
 *
 * If the replica has seen a value in `theirs` but the value is missing from `ours`, it must have been removed. If
 * `ours` is missing, the whole entry was deleted. Changes that the replica had not seen survive or become lost updates.
 * Each removal is timestamped immediately after the value that it removes, so later writes still win.
 *
 * @internal
 */
export const purgedRemovals = (
  theirs: EntryState,
  ours: EntryState | undefined,
  seen: Seen,
  changeId: ChangeId,
): EntryState | undefined => {
  if (theirs.kind === "tombstone" || isUnseen(theirs.createdAt, seen)) return undefined;
  if (ours === undefined) return deletedAgain(theirs, seen, changeId);
  const attributes = new Map<string, AttributeState>();
  for (const [name, state] of theirs.attributes) {
    const removed = removedFrom(state, ours.attributes.get(name) ?? {}, seen, changeId.server);
    if (removed) attributes.set(name, removed);
  }
  return attributes.size === 0 ? undefined : { ...theirs, attributes };
};

/**
 * Returns a tombstone for `entry`, whose deletion has the ID `changeId`. The deletion covers the changes in `seen` and
 * all existing deletions.
 */
export const deletedAgain = (entry: EntryState, seen: Seen, changeId: ChangeId): EntryState => {
  const known: CausalChange[] = [{ changeId: entry.createdAt, context: NO_CONTEXT }];
  if (entry.kind === "tombstone") known.push(...versionsOf(entry.deletion));
  for (const state of entry.attributes.values())
    for (const change of causalChangesOfAttribute(state)) if (!isUnseen(change.changeId, seen)) known.push(change);
  return { ...entry, kind: "tombstone", deletion: removalOver(known, changeId) };
};

/**
 * Deletes `entry` with the change ID `changeId`. The new deletion covers the same changes as the deletion in the
 * tombstone `before`. That tombstone is the old state of the same entry, from before a fork repair reissued the entry
 * under a new server UUID. See packages/replica/src/lineage/README.md.
 *
 * @internal
 */
export const deletedAsBefore = (entry: EntryState, before: Tombstone, changeId: ChangeId): EntryState => {
  const known = knownToAny(before);
  const seen: Seen = (server) => known(server === entry.createdAt.server ? before.createdAt.server : server);
  return deletedAgain(entry, seen, changeId);
};

/**
 * Copies the removals from `before` to `entry`. `before` is the old state of the same entry, created under a server
 * UUID that has since been withdrawn. Readers see both states as one entry, but a removal hides values only in the
 * state that contains it. Returns `entry` itself if nothing is removed. See packages/replica/src/replacement/README.md.
 *
 * @internal
 */
export const removedAsBefore = (entry: EntryState, before: EntryState, nextChange: () => ChangeId): EntryState => {
  const isRemovedBy = (removal: CausalChange, { ts, server }: ChangeId): boolean =>
    server === entry.createdAt.server && ts < removal.changeId.ts && ts <= knownTo(removal)(before.createdAt.server);
  const filter: AttributeFilter = {
    register: (one, there) =>
      one.value && there && !there.value && isRemovedBy(there, one.changeId)
        ? removalOver([one], nextChange())
        : undefined,
    element: (one, there) =>
      one.present && there?.present === false && one.changeId.ts < there.changeId.ts
        ? { changeId: nextChange(), present: false }
        : undefined,
    total: () => false,
  };
  const attributes = new Map<string, AttributeState>();
  for (const [name, state] of entry.attributes) {
    const removals = filteredAttribute(state, filter, before.attributes.get(name));
    if (removals) attributes.set(name, removals);
  }
  return mergeEntry(entry, { ...entry, attributes });
};

/** Replaces the deletions that are due for purging with a single deletion that covers the same changes. */
const renewedDeletion = (
  deletion: RegisterState,
  isDue: (changeId: ChangeId) => boolean,
  changeId: ChangeId,
): RegisterState => {
  const due = versionsOf(deletion).filter((version) => isDue(version.changeId));
  return due.length === 0 ? deletion : mergeRegisters(deletion, removalOver(due, changeId));
};

/** Recreates the purged removals of one attribute. Counters are skipped, because they are never purged. */
const removedFrom = (
  theirs: AttributeState,
  ours: AttributeState,
  seen: Seen,
  server: ServerUuid,
): AttributeState | undefined => {
  const after = ({ ts }: ChangeId): ChangeId => ({ ts: ts + 1, server });
  const removal = (register: RegisterState): RegisterState | undefined => {
    const known = versionsOf(register).filter((version) => !isUnseen(version.changeId, seen));
    const [newest] = known;
    return newest && known.some(({ value }) => value !== undefined)
      ? removalOver(known, after(newest.changeId))
      : undefined;
  };
  const removals = <K>(
    all: ReadonlyMap<K, RegisterState> | undefined,
    held: ReadonlyMap<K, RegisterState> | undefined,
  ) => {
    const removed = new Map<K, RegisterState>();
    for (const [key, register] of all ?? []) {
      const one = held?.has(key) ? undefined : removal(register);
      if (one) removed.set(key, one);
    }
    return removed.size === 0 ? undefined : removed;
  };
  const elements = new Map<ElementKey, SetElement>();
  for (const [key, element] of theirs.set?.elements ?? []) {
    const isRemoved = element.present && !isUnseen(element.changeId, seen) && !ours.set?.elements.has(key);
    if (isRemoved) elements.set(key, { changeId: after(element.changeId), present: false });
  }
  const keys = removals(theirs.map?.keys, ours.map?.keys);
  const removed: AttributeState = {
    register: theirs.register && !ours.register ? removal(theirs.register) : undefined,
    set: elements.size === 0 ? undefined : { elements },
    map: keys && { keys },
    named: removals(theirs.named, ours.named),
  };
  return kindsOf(removed) === 0 ? undefined : removed;
};

/** Returns a removal by a writer that has seen the changes in `known`. */
const removalOver = (known: readonly CausalChange[], changeId: ChangeId): RegisterState => {
  const version: Version = { changeId, value: undefined, context: contextOver(known, changeId.server) };
  return registerOf([version]);
};

/** Applies `change` to every value. Returns `map` itself if no value changes. */
const replaced = <K, V>(map: ReadonlyMap<K, V>, change: (value: V) => V): ReadonlyMap<K, V> => {
  const changed = new Map<K, V>();
  for (const [key, value] of map) {
    const next = change(value);
    if (next !== value) changed.set(key, next);
  }
  return mergedMap(map, changed, (_, next) => next);
};
