import {
  type AttributeState,
  type ChangeId,
  causalChangesOfAttribute,
  compareChangeIds,
  type ElementKey,
  type EntryState,
  elementKey,
  isKnownTo,
  type LiveEntry,
  liveCreations,
  type MergeKind,
  mergeRegisters,
  type NamedKind,
  newestChangeOf,
  type RegisterState,
  registerOf,
  type ServerUuid,
  type SetElement,
  shownNamed,
  unitedEntry,
  type Value,
  type Version,
  valuesIn,
  versionsOf,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { isRecord } from "../api/is-record.js";
import type { DeclaredMerge, DeclaredMerges } from "../database/constraint-index.js";
import { COUNTED, countedIn } from "./client-counts.js";
import { ASSIGNED } from "./counter-assignments.js";

/*
 * This file decides what readers see of an attribute that holds values of several merge types.
 *
 * That happens when nodes with different schemas write the same attribute, for example one as a register and another as
 * a set. Replication merges each type separately, and keeps them all. `shownState` then picks one type, which is the
 * declared one or else the one with the newest change, and converts the other values to it. A value that does not fit
 * is listed as a conflict by `shown-conflicts.ts`.
 *
 * A plain value is the value of the register. When a writer replaces the whole attribute with a plain value, it also
 * writes a `JOINT` note, whose causal context says which set elements, map keys and increments it had seen. Those are
 * ignored from then on, whereas concurrent ones stay visible.
 *
 * `shownEntry` does the corresponding job for a UUID that was created more than once.
 *
 * Everything here is pure, and depends only on the merged state and the schema, so all nodes reach the same result.
 * Most attributes have a single type, and `isAlone` lets them skip the rest.
 */

/**
 * A hidden note that records a plain value which was written over other merge types. It replicates like a custom merge
 * type.
 *
 * Its value is `[ts, sum]`: the time of that write, and the counter's sum that the writer had seen. Older versions also
 * wrote `[0, 0]`, which means that a complete value of another merge type replaced the register. See section 2 of the
 * data model.
 */
export const JOINT: NamedKind = "x.concordat/joint";

/**
 * A hidden note next to values that a conflict resolution has rewritten. It records their original change IDs, so that
 * the entry does not lose a unique value by appearing newer. See section 3 of the data model.
 */
export const STANDING: NamedKind = "x.concordat/standing";

/**
 * The `STANDING` notes of all creations, in their combined entry. It is never stored in a creation, and does not affect
 * the entry's version.
 */
export const UNITED_STANDING: NamedKind = "x.concordat/united-standing";

/** One row of a `STANDING` note. `isAccepted` marks a reference that is kept although its target is gone. */
export type Standing = readonly [value: Value, writtenAt: number, since: number, by: string, isAccepted: boolean];

export const standingsOf = ({ named }: AttributeState): readonly Standing[] =>
  valuesIn(named?.get(STANDING) ?? named?.get(UNITED_STANDING)).flatMap(
    (value) => readValue(value) as unknown as Standing[],
  );

/** A built-in merge type whose values consist of separately merged parts: a set, a map or a counter. */
type PartedKind = Exclude<MergeKind, "register">;

export const PARTED_KINDS: readonly PartedKind[] = ["set", "map", "counter"];

export const partedKind = (declared: DeclaredMerge): PartedKind | undefined =>
  typeof declared === "string" && declared !== "register" ? declared : undefined;

export const hasOtherKinds = (state: AttributeState, kind: MergeKind): boolean =>
  (kind !== "register" && state.register !== undefined) ||
  PARTED_KINDS.some((other) => other !== kind && state[other] !== undefined);

/**
 * Returns whether readers see `state` exactly as it is stored. That is the case if it has one merge type, and the
 * schema declares no other.
 */
export const isAlone = (state: AttributeState, declared: DeclaredMerge): boolean => {
  const { register, set, map, counter, named } = state;
  const kinds = (register ? 1 : 0) + (set ? 1 : 0) + (map ? 1 : 0) + (counter ? 1 : 0);
  if (kinds + (named?.size ?? 0) > 1) return false;
  const parted = partedKind(declared);
  return kinds === 0 || parted === undefined || state[parted] !== undefined;
};

/**
 * Converts an attribute to the single merge type that readers see. Values of other types are treated as if they had
 * been written in that type at their own change IDs, provided that they fit. Returns `state` itself if no conversion is
 * needed.
 */
export const shownState = (state: AttributeState, declared: DeclaredMerge): AttributeState =>
  isAlone(state, declared) ? state : sinceThen(ofOneKind(state, declared), standingsOf(state));

const ofOneKind = (state: AttributeState, declared: DeclaredMerge): AttributeState => {
  if (isAlone(state, declared)) return state;
  const named = shownNamed(state);
  const own = named && !isHidden(named.kind) ? state.named?.get(named.kind) : undefined;
  if (named && own) return { named: new Map([[named.kind, own]]) };
  const parts = statesOf(state);
  return stateAs(parts, kindShown(parts, declared));
};

/** Gives rewritten values their original change IDs back, according to `standings`. */
const sinceThen = (shown: AttributeState, standings: readonly Standing[]): AttributeState => {
  let { register, set } = shown;
  for (const [value, writtenAt, ts, by] of standings) {
    const changeId = { ts, server: by as ServerUuid };
    const key = elementKey(encodeValue(value));
    const element = set?.elements.get(key);
    if (register?.changeId.ts === writtenAt) register = { ...register, changeId };
    if (element?.changeId.ts === writtenAt)
      set = { elements: new Map(set?.elements).set(key, { ...element, changeId }) };
  }
  return standings.length === 0 ? shown : { ...shown, register, set };
};

/** Combines the creations of a UUID into the one entry that readers see, as `unitedEntry` describes. */
export const shownEntry = (creations: readonly EntryState[], merges: DeclaredMerges): EntryState | undefined => {
  const hasValue = ({ attributes }: EntryState, name: string): boolean => !!attributes.get(name)?.register?.value;
  const shownOf = (name: string, state: AttributeState): AttributeState => {
    const shown = ofOneKind(state, merges.get(name));
    const isOnly = shown === state || creations.filter((one) => hasValue(one, name)).length < 2;
    return isOnly || shown.counter === undefined ? shown : (withStart(statesOf(state)) ?? shown);
  };
  const united = unitedEntry(creations, (name, state) => {
    const all = [...(state.named ?? [])];
    const notes = all.filter(([kind]) => isCounterNote(kind));
    if (notes.length === 0) return shownOf(name, state);
    // Counts that a client sent twice, and concurrent assignments, only become apparent in all creations together.
    const shown = shownOf(name, { ...state, named: new Map(all.filter(([kind]) => !isCounterNote(kind))) });
    return shown.counter ? { ...shown, named: new Map(notes) } : shown;
  });
  const live = liveCreations(creations);
  return united?.kind === "live" && live.length > 1 ? withStandings(united, live) : united;
};

const isCounterNote = (kind: NamedKind): boolean => kind === COUNTED || kind === ASSIGNED;

/**
 * Copies the `STANDING` notes of the creations to the combined entry. The note gets the change ID of the visible value,
 * so that it never wins over that value.
 */
const withStandings = (united: LiveEntry, creations: readonly LiveEntry[]): LiveEntry => {
  const attributes = new Map(united.attributes);
  for (const [name, state] of united.attributes) {
    const standings = creations.flatMap((one) => standingsOf(one.attributes.get(name) ?? {}));
    const changeId = standings.length > 0 && newestChangeOf(state);
    if (!changeId || state.named) continue;
    const note = writtenRegister(undefined, changeId, encodeValue(standings as unknown as Value));
    attributes.set(name, { ...state, named: new Map([[UNITED_STANDING, note]]) });
  }
  return { ...united, attributes };
};

/**
 * Returns a counter with its starting number kept in a separate register. Among several creations, only the newest
 * starting number counts.
 */
const withStart = (parts: AttributeParts): AttributeState | undefined => {
  const [number, ...others] = fittingIn(parts, "counter");
  return number && { ...countedFrom(parts, number, 0), register: registerOf([number, ...others]) };
};

/** Returns whether a merge type is one of this library's own hidden notes. */
const isHidden = (kind: NamedKind): boolean => kind.startsWith("x.concordat/");

/** An attribute with several merge types, split into its parts. */
export interface AttributeParts {
  readonly state: AttributeState;
  readonly notes: readonly Note[];
  /**
   * The plain values that no complete value of another merge type has replaced, newest first. Elements and keys that
   * were changed later are left out.
   */
  readonly plain: readonly Version[];
}

interface Note extends Version {
  readonly ts: number;
  readonly sum: number;
  /** Whether a complete value of another merge type replaced the register. */
  readonly settles: boolean;
  /** Whether this change wrote a register value that replaced the other merge types. */
  readonly isRegister: boolean;
}

export const statesOf = (state: AttributeState): AttributeParts => {
  const joint = state.named?.get(JOINT);
  const notes = joint ? versionsOf(joint).map(noteOf) : [];
  const isReplaced = ({ changeId }: Version): boolean =>
    notes.some((note) => note.settles && hasReplaced(note, changeId));
  const standing = (state.register ? versionsOf(state.register) : []).filter((version) => !isReplaced(version));
  const hasParts = state.set !== undefined || state.map !== undefined;
  return { state, notes, plain: hasParts ? standing.map((version) => leftOf(state, version, notes)) : standing };
};

const noteOf = (version: Version): Note => {
  const [ts = -1, sum = 0] = (version.value ? readValue(version.value) : []) as readonly number[];
  return { ...version, ts, sum, settles: ts === 0, isRegister: ts === version.changeId.ts };
};

/** Returns whether `later` was written after seeing `change`. Writes of one transaction do not replace each other. */
const hasReplaced = (later: Version, change: ChangeId): boolean =>
  compareChangeIds(later.changeId, change) !== 0 && isKnownTo(later, change);

/** Returns whether `change` was replaced by a plain value whose writer had seen it. */
const isCovered = (notes: readonly Note[], change: ChangeId): boolean =>
  notes.some((note) => note.isRegister && hasReplaced(note, change));

/** Returns a plain value without the elements that were removed later, and without the keys that were written later. */
const leftOf = ({ set, map }: AttributeState, version: Version, notes: readonly Note[]): Version => {
  if (version.value === undefined) return version;
  const isGone = (element: Value): boolean => {
    const later = set?.elements.get(elementKey(encodeValue(element)));
    return (
      later !== undefined &&
      !later.present &&
      compareChangeIds(later.changeId, version.changeId) > 0 &&
      !isCovered(notes, later.changeId)
    );
  };
  const isRewritten = (key: string): boolean => {
    const later = map?.keys.get(key);
    return later !== undefined && versionsOf(later).some((one) => isLater(one, version, notes));
  };
  const value = readValue(version.value);
  if (Array.isArray(value)) {
    const left = value.filter((element) => !isGone(element));
    return left.length === value.length ? version : reduced(version, left.length === 0 ? undefined : left);
  }
  if (isGone(value)) return reduced(version, undefined);
  if (!isRecord(value)) return version;
  const all = Object.entries(value);
  const left = all.filter(([key]) => !isRewritten(key));
  if (left.length === all.length) return version;
  return reduced(version, left.length === 0 ? undefined : Object.fromEntries(left));
};

const isLater = (one: Version, { changeId }: Version, notes: readonly Note[]): boolean =>
  hasReplaced(one, changeId) && !isCovered(notes, one.changeId);

const reduced = (version: Version, value: Value | undefined): Version => ({
  ...version,
  value: value === undefined ? undefined : encodeValue(value),
});

/** Returns whether an attribute of the merge type `kind` can hold `value`. */
export const takesValue = (kind: MergeKind, value: Value): boolean => {
  if (kind === "map") return isRecord(value);
  return kind !== "counter" || Number.isSafeInteger(value);
};

/** Returns the merge type that readers see. It is the declared one, or else the one with the newest change. */
export const kindShown = (parts: AttributeParts, declared: DeclaredMerge): MergeKind => {
  const parted = partedKind(declared);
  if (parted) return parted;
  const left = PARTED_KINDS.filter((kind) => isLeft(parts, kind));
  const { register } = parts.state;
  let [kind, newest]: [MergeKind, ChangeId | undefined] = ["register", register?.changeId];
  for (const one of left) {
    const change = newestChangeOf({ [one]: parts.state[one] });
    if (change === undefined || (newest !== undefined && compareChangeIds(change, newest) < 0)) continue;
    [kind, newest] = [one, change];
  }
  return kind;
};

/** Returns whether the attribute has data of the merge type `kind` that no complete value has replaced. */
export const isLeft = ({ state, notes }: AttributeParts, kind: PartedKind): boolean => {
  if (state[kind] === undefined) return false;
  for (const { changeId } of causalChangesOfAttribute({ [kind]: state[kind] }))
    if (!notes.some((note) => (note.settles || note.isRegister) && hasReplaced(note, changeId))) return true;
  return false;
};

/** Converts the attribute to the merge type `kind`, keeping every value that this type can hold. */
export const stateAs = (parts: AttributeParts, kind: MergeKind): AttributeState => {
  const { plain } = parts;
  if (kind === "register") {
    const [newest, ...others] = plain;
    return newest ? { register: registerOf([newest, ...others]) } : {};
  }
  const fitting = fittingIn(parts, kind);
  switch (kind) {
    case "set":
      return { set: { elements: allElements(parts, fitting) } };
    case "map":
      return { map: { keys: allKeys(parts, fitting) } };
    case "counter":
      return countedFrom(parts, fitting[0]);
  }
};

const fittingIn = ({ plain }: AttributeParts, kind: MergeKind): readonly Version[] =>
  plain.filter(({ value }) => value !== undefined && takesValue(kind, readValue(value)));

const allElements = ({ state, notes }: AttributeParts, plain: readonly Version[]): Map<ElementKey, SetElement> => {
  const elements = new Map<ElementKey, SetElement>();
  for (const [key, element] of state.set?.elements ?? [])
    if (!isCovered(notes, element.changeId)) elements.set(key, element);
  for (const { changeId, value } of plain) {
    const stored = value && readValue(value);
    for (const element of Array.isArray(stored) ? stored : [stored]) {
      const key = elementKey(encodeValue(element as Value));
      const had = elements.get(key);
      if (had === undefined || compareChangeIds(had.changeId, changeId) <= 0)
        elements.set(key, { changeId, present: true });
    }
  }
  return elements;
};

const allKeys = ({ state, notes }: AttributeParts, plain: readonly Version[]): Map<string, RegisterState> => {
  const keys = new Map<string, RegisterState>();
  const add = (key: string, register: RegisterState): void => {
    const had = keys.get(key);
    keys.set(key, had ? mergeRegisters(had, register) : register);
  };
  for (const [key, register] of state.map?.keys ?? []) {
    const [newest, ...others] = versionsOf(register).filter(({ changeId }) => !isCovered(notes, changeId));
    if (newest) add(key, registerOf([newest, ...others]));
  }
  for (const { changeId, context, value } of plain)
    for (const [key, one] of Object.entries(value ? (readValue(value) as Readonly<Record<string, Value>>) : {}))
      add(key, registerOf([{ changeId, context, value: encodeValue(one) }]));
  return keys;
};

/**
 * Computes a counter from the newest plain number and the increments since then. The result has a single total, and
 * must not be stored.
 */
const countedFrom = (
  { state, notes, plain }: AttributeParts,
  number: Version | undefined,
  start = number?.value ? (readValue(number.value) as number) : 0,
): AttributeState => {
  const { counter } = state;
  // The counter has never been set or incremented.
  if (number === undefined && counter === undefined) return {};
  const base = number ?? plain[0];
  const note =
    base &&
    (notes.find(({ changeId }) => compareChangeIds(changeId, base.changeId) === 0) ??
      notes.find(({ ts, isRegister }) => ts === base.changeId.ts && !isRegister));
  const sum = start + countedIn(state) - (note?.sum ?? 0);
  const { server, ts } = newestChangeOf({ counter, register: number && registerOf([number]) }) as ChangeId;
  const total = { ts, increments: Math.max(sum, 0), decrements: Math.max(-sum, 0) };
  return { counter: { totals: new Map([[server, total]]) } };
};
