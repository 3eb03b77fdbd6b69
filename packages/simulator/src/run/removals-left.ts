import { type AttributeState, type EntryState, type RegisterState, withoutMarks } from "@concordat/crdt";

/**
 * Returns a state without the leftover data that may exist on only some of the nodes. Such data does not affect any
 * value and is never purged. It consists of removals that lost to a newer value or removal, and of values retained by
 * a deletion that no version vector covers any more.
 */
export const lastingState = (state: EntryState): EntryState | undefined =>
  withoutMarks({ ...state, attributes: mapValues(state.attributes, withoutLostRemovals) });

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
