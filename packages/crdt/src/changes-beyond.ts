import type { AttributeState } from "./attribute-state.js";
import { type ChangeId, DEFAULT_MICROS } from "./change-id.js";
import type { EntryState } from "./entry-state.js";
import { type AttributeFilter, filteredAttribute } from "./filtered-attribute.js";
import { filteredRegister, type RegisterState } from "./register-state.js";
import { isUnseen, type Seen } from "./ruv.js";

/**
 * The individual changes of `entry` that a replica with `seen` lacks; `undefined` if there are none. The result is a
 * tombstone if a deletion is among them, otherwise live.
 *
 * `unseenPart` adds states that a consumer may have purged. This function does not: its result goes into another
 * replica's copy, where purged states must not return. Pure. Model, section 6.
 */
export const changesBeyond = (entry: EntryState, seenThere: Seen): EntryState | undefined => {
  // Defaults are older than their creation, and come with it.
  const { server: creator } = isUnseen(entry.createdAt, seenThere) ? entry.createdAt : {};
  const seen: Seen = (server) => (server === creator ? 0 : seenThere(server));
  return keptChanges(entry, (change) => isUnseen(change, seen));
};

/**
 * `entry` without the changes that a replica with `seen` has withdrawn, and holds under another server uuid;
 * `undefined` if nothing else is in it. Pure. Model, section 6.
 */
export const withoutWithdrawn = (
  entry: EntryState,
  isWithdrawn: (change: ChangeId) => boolean,
  seen: Seen,
): EntryState | undefined => {
  if (!isWithdrawn(entry.createdAt)) return keptChanges(entry, (change) => !isWithdrawn(change));
  // The new creation has the defaults, and all that the replica has seen of this one.
  const isNew = (change: ChangeId): boolean => change.ts !== DEFAULT_MICROS && isUnseen(change, seen);
  const left = keptChanges(entry, (change) => isNew(change) && !isWithdrawn(change));
  // Without its deletion, the rest would live.
  return left && left.kind !== entry.kind ? entry : left;
};

/** Returns `entry` with only the changes that `keep` accepts, or `undefined` if it accepts none. */
export const keptChanges = (entry: EntryState, keep: (change: ChangeId) => boolean): EntryState | undefined => {
  const kept = (register: RegisterState) => filteredRegister(register, ({ changeId }) => keep(changeId));
  const filter: AttributeFilter = {
    register: kept,
    element: (element) => (keep(element.changeId) ? element : undefined),
    total: keep,
  };
  const attributes = new Map<string, AttributeState>();
  for (const [name, state] of entry.attributes) {
    const left = filteredAttribute(state, filter);
    if (left) attributes.set(name, left);
  }
  const deletion = entry.kind === "tombstone" ? kept(entry.deletion) : undefined;
  const { uuid, createdAt, conflictOf } = entry;
  if (deletion) return { kind: "tombstone", uuid, createdAt, conflictOf, deletion, attributes };
  if (attributes.size === 0 && !keep(createdAt)) return undefined;
  return { kind: "live", uuid, createdAt, conflictOf, attributes };
};
