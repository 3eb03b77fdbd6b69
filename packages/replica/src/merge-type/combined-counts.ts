import {
  type AttributeState,
  type ChangeId,
  COUNTED,
  type CounterState,
  compareChangeIds,
  countedTotal,
  counterOf,
  isHiddenNote,
  type LiveEntry,
  mergedClients,
  newestChangeOf,
  type RegisterState,
  valuesIn,
  visibleKind,
  writtenRegister,
} from "@concordat/crdt";
import { readValue } from "@concordat/protocol";
import { CANCELLED_PREFIX, countedRowsOf, encodeRows, mergedRows, type Rows, settledCounts } from "./client-counts.js";

/*
 * A client has one running total for an entry, even if the entry was created several times. Any creation can store
 * that total, and several can store the same one. The totals are therefore left out while each creation's counter is
 * computed, and are added to the combined entry afterwards. They must be there even if a plain number or a removal has
 * replaced them, because the client's next total builds on them.
 */

/** Sets the amounts in the clients' rows to 0. Their change IDs still show whether a plain value has replaced them. */
export const withoutClientAmounts = (state: AttributeState): AttributeState => {
  if (state.counter?.clients === undefined) return state;
  const clients = new Map([...state.counter.clients].map(([by, row]) => [by, { ...row, total: 0 }]));
  return { ...state, counter: { ...state.counter, clients } };
};

/** Returns whether a counter can represent every value in `state`. */
export const hasOnlyNumbers = ({ register, set, map, named }: AttributeState): boolean =>
  !set &&
  !map &&
  [...(named?.keys() ?? [])].every(isHiddenNote) &&
  valuesIn(register).every((value) => Number.isSafeInteger(readValue(value)));

const hasClientCounts = ({ counter, named }: AttributeState): boolean =>
  counter?.clients !== undefined || named?.has(COUNTED) === true;

/** Adds the clients' running totals in `creations` to the counters of their combined entry. */
export const withClientCounts = (combined: LiveEntry, creations: readonly LiveEntry[]): LiveEntry => {
  const names = new Set<string>();
  for (const { attributes } of creations)
    for (const [name, state] of attributes) if (hasClientCounts(state)) names.add(name);
  if (names.size === 0) return combined;
  const attributes = new Map(combined.attributes);
  for (const name of names) {
    const state = attributes.get(name) ?? {};
    const stored = creations.flatMap((creation) => creation.attributes.get(name) ?? []);
    const counted = state.counter ? withCounts(state, state.counter, stored) : withReplacedCounts(state, stored);
    if (counted) attributes.set(name, counted);
  }
  return { ...combined, attributes };
};

const withCounts = (
  state: AttributeState,
  { totals }: CounterState,
  stored: readonly AttributeState[],
): AttributeState => {
  const rows = combinedRows(stored);
  const newest = newestChangeOf(state) as ChangeId;
  const note = state.named?.get(COUNTED) ?? writtenRegister(undefined, newest, undefined);
  const named = isSameRows(rows, countedRowsOf({ named: state.named }))
    ? state.named
    : new Map(state.named).set(COUNTED, { ...note, value: encodeRows(rows) });
  // After a removal, a note can be the newest change, and readers would take the note for the attribute's merge type.
  const dated = isHiddenNote(visibleKind(state) ?? "")
    ? new Map(totals).set(newest.server, countedTotal(totals.get(newest.server), 0, newest.ts))
    : totals;
  return { ...state, counter: counterOf(dated, clientsIn(stored)), named };
};

/**
 * Adds the totals to an attribute in which plain values have replaced every increment. The totals go into a note whose
 * rows add up to 0, so that a removed counter still has no value.
 */
const withReplacedCounts = (state: AttributeState, stored: readonly AttributeState[]): AttributeState | undefined => {
  const register = state.register ?? newestRemovalIn(stored);
  if (register === undefined || !hasOnlyNumbers(state)) return undefined;
  const { changeId } = register;
  const note = writtenRegister(undefined, changeId, encodeRows(combinedRows(stored, clientsIn(stored))));
  const value = settledCounts({ named: new Map([[COUNTED, note]]) }, changeId) ?? note.value;
  return { register, named: new Map([[COUNTED, { ...note, value }]]) };
};

/**
 * Merges the `COUNTED` notes of all creations. A plain value in one creation may have cancelled clients that the latest
 * plain value did not know. Those clients stay cancelled, unless their rows depend on that creation's row "".
 */
const combinedRows = (states: readonly AttributeState[], clients?: CounterState["clients"]): Rows => {
  const notes = states.map(({ named }) => valuesIn(named?.get(COUNTED)));
  const rows = mergedRows(notes.flat(), clients);
  for (const { counter, named, register } of states) {
    const own = counter?.clients && register ? countedRowsOf({ named }) : undefined;
    if (own?.get("")?.[1] !== 0) continue;
    for (const [key, row] of own) if (key.startsWith(CANCELLED_PREFIX) && !rows.has(key)) rows.set(key, row);
  }
  return rows;
};

const clientsIn = (states: readonly AttributeState[]) => mergedClients(states.map(({ counter }) => counter));

const newestRemovalIn = (states: readonly AttributeState[]): RegisterState | undefined =>
  states
    .flatMap(({ register }) => (register && valuesIn(register).length === 0 ? register : []))
    .sort((one, other) => compareChangeIds(other.changeId, one.changeId))[0];

const isSameRows = (one: Rows, other: Rows): boolean =>
  one.size === other.size && [...one].every(([key, row]) => row.every((cell, at) => cell === other.get(key)?.[at]));
