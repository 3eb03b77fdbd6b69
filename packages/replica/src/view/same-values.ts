import {
  type AttributeState,
  type EntryState,
  isHiddenNote,
  type RegisterState,
  type SetElement,
  sameCreation,
  sameValue,
  versionsOf,
} from "@concordat/crdt";
import { isSameGiven } from "../api/same-given.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { withKeptLosers } from "../merge-type/kept-losers.js";
import { hasOtherTypes } from "../merge-type/visible-state.js";
import { mergeInEntry, visibleValue } from "../merge-type/visible-value.js";
import { hasLostValues, isWithheld } from "./visible-conflicts.js";

/**
 * Returns whether two states of a live entry have the same values and the same losers of conflicts, so that readers
 * need not hear of the change. It stops at the first difference, and skips the attributes that both states share.
 */
export const hasSameValues = (
  before: EntryState | undefined,
  after: EntryState | undefined,
  merges: DeclaredMerges,
): boolean => {
  if (before?.kind !== "live" || after?.kind !== "live" || !sameCreation(before, after)) return false;
  for (const [name, has] of after.attributes) {
    const had = before.attributes.get(name);
    if (had === has || isHiddenNote(name) || hasSameFields(withKeptLosers(had ?? {}), withKeptLosers(has))) continue;
    if (!isMixed(has) || !hasSameMixedValue(had ?? {}, has, mergeInEntry(after.attributes, name, merges))) return false;
  }
  for (const [name, had] of before.attributes)
    if (!after.attributes.has(name) && !isHiddenNote(name) && !hasSameFields(had, {})) return false;
  return true;
};

const isMixed = (state: AttributeState): boolean => state.register !== undefined && hasOtherTypes(state, "register");

/** With several merge types, a write can move a value from one type to another. */
const hasSameMixedValue = (
  had: AttributeState,
  has: AttributeState,
  merge: ReturnType<typeof mergeInEntry>,
): boolean => {
  const [before, after] = [visibleValue(had, merge), visibleValue(has, merge)];
  const isSame = before === after || isSameGiven(before, after);
  return isSame && isSameCounter(had, has) && hasLostValues(had, merge) === hasLostValues(has, merge);
};

const hasSameFields = (had: AttributeState, has: AttributeState): boolean =>
  isSameRegister(had.register, has.register) &&
  isSameCounter(had, has) &&
  !isMixed(has) &&
  hasSameParts(had.set?.elements, has.set?.elements, isSameElement) &&
  hasSameParts(had.map?.keys, has.map?.keys, isSameRegister) &&
  hasSameParts(had.named, has.named, (one, other, type) => isHiddenNote(type) || isSameRegister(one, other));

/** A counter is never written again without a change. A combined entry has a new object for it after every write. */
const isSameCounter = ({ counter: had }: AttributeState, { counter: has }: AttributeState): boolean =>
  had === has ||
  (hasSameParts(had?.totals, has?.totals, (one, other) => one?.ts === other?.ts) &&
    hasSameParts(had?.clients, has?.clients, (one, other) => one?.ts === other?.ts));

const hasSameParts = <Key, Part>(
  had: ReadonlyMap<Key, Part> | undefined,
  has: ReadonlyMap<Key, Part> | undefined,
  isSame: (one: Part | undefined, other: Part | undefined, key: Key) => boolean,
): boolean => {
  if (had === has) return true;
  for (const [key, part] of has ?? []) if (!isSame(had?.get(key), part, key)) return false;
  for (const [key, part] of had ?? []) if (!has?.has(key) && !isSame(part, undefined, key)) return false;
  return true;
};

const isSameElement = (one: SetElement | undefined, other: SetElement | undefined): boolean =>
  one === other ||
  (!!one?.present === !!other?.present && !!(one && isWithheld(one)) === !!(other && isWithheld(other)));

const isSameRegister = (one: RegisterState | undefined, other: RegisterState | undefined): boolean => {
  if (one === other) return true;
  if (!sameValue(one?.value, other?.value)) return false;
  return hasLosersOf(one, other) && hasLosersOf(other, one);
};

const hasLosersOf = (register: RegisterState | undefined, other: RegisterState | undefined): boolean =>
  (other?.siblings ?? []).every(
    ({ value }) =>
      sameValue(value, other?.value) || (!!register && versionsOf(register).some((one) => sameValue(one.value, value))),
  );
