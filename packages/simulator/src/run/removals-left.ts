import { type AttributeState, type EntryState, type RegisterState, withoutMarks } from "@concordat/crdt";
import { storedRecords, storedStates } from "../disk/stored-states.js";
import type { SimulatedNode } from "../node/simulated-node.js";

/**
 * Serializes the merged states, omitting leftover data that may exist on only some of the nodes. Such data does not
 * affect reads and is never purged. It consists of removals that lost to a newer value or removal, and of values
 * retained by a deletion that no version vector covers any more.
 */
export const lastingText = ({ disk }: SimulatedNode): string =>
  textOf(
    [...storedStates(disk), ...storedRecords(disk).map(({ state }) => state)].flatMap(
      (state) => withoutMarks({ ...state, attributes: mapValues(state.attributes, withoutLostRemovals) }) ?? [],
    ),
  );

/**
 * Returns the entries that contain a superseded removal on some, but not all, of `nodes`. Call it only if `lastingText`
 * is the same for all nodes.
 */
export const entriesWithRemovalsLeft = (nodes: readonly SimulatedNode[]): ReadonlySet<string> => {
  const live = nodes.flatMap(({ disk }) => storedStates(disk).filter(({ kind }) => kind === "live"));
  const texts = new Map<string, string>();
  const differs = (state: EntryState): boolean => {
    const text = textOf(withoutMarks(state));
    const other = texts.get(state.uuid) ?? text;
    texts.set(state.uuid, text);
    return other !== text;
  };
  return new Set(live.filter(differs).map(({ conflictOf, uuid }) => conflictOf ?? uuid));
};

const textOf = (states: unknown): string =>
  JSON.stringify(states, (_, value) => (value instanceof Map ? [...value] : value));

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
