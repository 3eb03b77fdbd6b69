import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  elementKey,
  LOSERS,
  NO_CONTEXT,
  parseUuid,
  type RegisterState,
  registerOf,
  type ServerUuid,
  sameValue,
  type Value,
  type ValueBytes,
  type Version,
  valuesIn,
  versionsOf,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { noteRows } from "./note-rows.js";

/*
 * A write that repeats the visible value of a register or a map key must win over concurrent writes, but must not
 * resolve a conflict. The register cannot keep the losers, because a write always supersedes the earlier writes of its
 * own server. The `LOSERS` note keeps them instead, until a write changes the value or resolves the conflict.
 *
 * The note can also hold the visible value itself. That value is then a loser as soon as a concurrent write replaces
 * it.
 */

/** One row of a `LOSERS` note. `key` is `false` for a register, and a removal has no `value`. */
export type KeptLoser = readonly [ts: number, server: string, key: string | false, value?: Value];

export const keptLosersOf = ({ named }: AttributeState): readonly KeptLoser[] =>
  noteRows<KeptLoser>(valuesIn(named?.get(LOSERS)), isKeptLoser);

const isKeptLoser = ([ts, server, key]: readonly Value[]): boolean =>
  Number.isSafeInteger(ts) &&
  Number(ts) >= 0 &&
  typeof server === "string" &&
  parseUuid(server) === server &&
  (key === false || typeof key === "string");

/** Converts the losers of a register, or of the map key `key`, to rows of the note. */
export const asKeptLosers = (losers: readonly Version[], key: string | undefined): KeptLoser[] =>
  losers.map(({ changeId: { server, ts }, value }) =>
    value === undefined ? [ts, server, key ?? false] : [ts, server, key ?? false, readValue(value)],
  );

/** Adds `losers` to the note. */
export const keepLosers = (state: AttributeState, losers: readonly KeptLoser[], changeId: ChangeId): AttributeState => {
  if (losers.length === 0) return state;
  const rows = new Map([...keptLosersOf(state), ...losers].map((row) => [JSON.stringify(row.slice(0, 3)), row]));
  return withNote(state, [...rows.values()], changeId);
};

/** Removes the kept losers of the map keys `keys`, or else of the whole attribute. */
export const dropKeptLosers = (state: AttributeState, changeId: ChangeId, keys?: readonly string[]): AttributeState => {
  if (!state.named?.has(LOSERS)) return state;
  const rows = keptLosersOf(state);
  const left = keys ? rows.filter(([, , key]) => key === false || !keys.includes(key)) : [];
  return left.length === rows.length ? state : withNote(state, left, changeId);
};

/** Removes the kept losers of a register that have the value `bytes`. */
export const dropKeptValue = (state: AttributeState, bytes: ValueBytes, changeId: ChangeId): AttributeState => {
  const rows = keptLosersOf(state);
  const left = rows.filter(
    ([, , key, value]) => key !== false || value === undefined || !sameValue(encodeValue(value), bytes),
  );
  return left.length === rows.length ? state : withNote(state, left, changeId);
};

const withNote = (state: AttributeState, rows: readonly KeptLoser[], changeId: ChangeId): AttributeState => {
  const value = rows.length === 0 ? undefined : encodeValue(rows as unknown as Value);
  const note = writtenRegister(state.named?.get(LOSERS), changeId, value);
  return { ...state, named: new Map(state.named).set(LOSERS, note) };
};

/** Returns `state` with its kept losers as the siblings of their registers. The result must not be stored. */
export const withKeptLosers = (state: AttributeState): AttributeState => {
  const note = state.named?.get(LOSERS);
  if (note === undefined) return state;
  const byKey = new Map<string | false, Version[]>();
  for (const [ts, server, key, value] of keptLosersOf(state)) {
    const changeId = { ts, server: server as ServerUuid };
    const losers = byKey.get(key) ?? [];
    losers.push({ changeId, context: NO_CONTEXT, value: value === undefined ? value : encodeValue(value) });
    byKey.set(key, losers);
  }
  let { register } = state;
  let keys: Map<string, RegisterState> | undefined;
  // If the winner is the removal of a key, the purge may have dropped it.
  const removal = writtenRegister(undefined, note.changeId, undefined);
  for (const [key, losers] of byKey) {
    if (key === false) register &&= withSiblings(register, losers);
    else if (state.map) {
      keys ??= new Map(state.map.keys);
      keys.set(key, withSiblings(keys.get(key) ?? removal, losers));
    }
  }
  return { ...state, register, map: keys ? { keys } : state.map };
};

/** Adds the older `losers` whose values the register lacks. A partner chooses their number, so this sorts only once. */
const withSiblings = (register: RegisterState, losers: readonly Version[]): RegisterState => {
  const keyOf = ({ value }: Version): string | undefined => value && elementKey(value);
  const known = new Set(versionsOf(register).map(keyOf));
  const siblings = [...register.siblings];
  for (const loser of losers) {
    const key = keyOf(loser);
    if (compareChangeIds(loser.changeId, register.changeId) >= 0 || known.has(key)) continue;
    known.add(key);
    siblings.push(loser);
  }
  if (siblings.length === register.siblings.length) return register;
  return registerOf([register, ...siblings.sort((one, other) => compareChangeIds(other.changeId, one.changeId))]);
};
