import type { AttributeState } from "./attribute-state.js";
import type { EntryState } from "./entry-state.js";
import { REMOVED } from "./hidden-notes.js";
import { withoutMarks } from "./purge-entry.js";
import type { RegisterState } from "./register-state.js";

/**
 * Returns a state without the leftover data that may exist on only some of the nodes. Such data does not affect any
 * value and is never purged. It consists of removals that lost to a newer value or removal, of values retained by a
 * deletion that no version vector covers any more, of the removal stamps of deleted entries, and of a deletion that has
 * missed a creation.
 *
 * @internal
 */
export const lastingState = (state: EntryState): EntryState | undefined => {
  const attributes = mapValues(state.attributes, withoutLostRemovals);
  // A node that had purged the entry when the removal arrived has dropped the removal's stamp.
  if (state.kind === "tombstone") attributes.delete(REMOVED);
  // The UUID under which a creation is stored depends on the deleted creations that the node still has.
  return withoutMarks({ ...state, uuid: state.conflictOf ?? state.uuid, conflictOf: undefined, attributes });
};

const withoutLostRemovals = ({ register, set, map, counter, named }: AttributeState): AttributeState => {
  const left = (one: RegisterState): RegisterState => ({ ...one, siblings: one.siblings.filter(({ value }) => value) });
  return {
    register: register && left(register),
    set,
    map: map && { keys: mapValues(map.keys, left) },
    counter,
    named: named && mapValues(named, left),
  };
};

const mapValues = <K, V>(map: ReadonlyMap<K, V>, change: (value: V) => V): Map<K, V> =>
  new Map([...map].map(([key, value]) => [key, change(value)]));
