import type { AttributeState } from "./attribute-state.js";
import { type ChangeId, DEFAULT_MICROS } from "./change-id.js";
import type { EntryState } from "./entry-state.js";
import { type AttributeFilter, filteredAttribute } from "./filtered-attribute.js";
import { filteredRegister, type RegisterState } from "./register-state.js";
import { isUnseen, type Seen } from "./ruv.js";

/**
 * Returns the individual changes in `entry` that the other replica's version vector `seenThere` does not cover, or
 * `undefined` if there are none. The result is a tombstone only if one of those changes is a deletion.
 *
 * Unlike `unseenPart`, this function never includes states that the other replica may have purged, because purged
 * states must not reappear on that replica. See packages/replica/src/replacement/README.md.
 *
 * @internal
 */
export const changesBeyond = (entry: EntryState, seenThere: Seen): EntryState | undefined => {
  // Default values have an earlier timestamp than the change that created the entry, so the version vector may wrongly
  // appear to cover them. Include them whenever the other replica has not seen the entry's creation.
  const { server: creator } = isUnseen(entry.createdAt, seenThere) ? entry.createdAt : {};
  const seen: Seen = (server) => (server === creator ? 0 : seenThere(server));
  return keptChanges(entry, (change) => isUnseen(change, seen));
};

/**
 * Returns `entry` without the changes that a replica with the version vector `seen` has withdrawn and reissued under
 * another server UUID. Returns `undefined` if nothing remains. See packages/replica/src/replacement/README.md.
 *
 * @internal
 */
export const withoutWithdrawn = (
  entry: EntryState,
  isWithdrawn: (change: ChangeId) => boolean,
  seen: Seen,
): EntryState | undefined => {
  if (!isWithdrawn(entry.createdAt)) return keptChanges(entry, (change) => !isWithdrawn(change));
  // The change that created the entry was reissued under another server UUID. The reissued entry already contains the
  // default values, and every change to the original entry that the replica has seen.
  const isNew = (change: ChangeId): boolean => change.ts !== DEFAULT_MICROS && isUnseen(change, seen);
  const left = keptChanges(entry, (change) => isNew(change) && !isWithdrawn(change));
  // If the deletion was filtered out, keep the whole entry. Otherwise the remaining changes would bring the deleted
  // entry back to life.
  return left && left.kind !== entry.kind ? entry : left;
};

/**
 * Returns `entry` with only the changes that `keep` accepts, or `undefined` if it accepts none.
 *
 * @internal
 */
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
