import {
  type AttributeState,
  compareChangeIds,
  type EntryState,
  LINE,
  lostUpdates,
  newestChangeOfEntry,
  type RegisterState,
  versionsOf,
} from "@concordat/crdt";
import type { DeclaredMerge, DeclaredMerges } from "../database/constraint-index.js";
import { visibleEntry, visibleState } from "../merge-type/visible-state.js";
import { mergeInEntry, visibleValue } from "../merge-type/visible-value.js";
import { isRestored, type Line } from "./entry-line.js";
import { stateOfLine } from "./line-state.js";

/**
 * Returns whether the values that readers see in a restored entry differ from the result of merging all of its
 * creations.
 */
export const isOutdated = (line: Line, merges: DeclaredMerges): boolean => {
  const live = line.members.filter(({ kind }) => kind === "live");
  if (!isRestored(line) || live.length === 0 || line.members.length === 1) return false;
  if (line.members.some((one) => one.kind === "tombstone" && lostUpdates(one))) return true;
  const merged = stateOfLine(line);
  if (merged.kind === "tombstone" || hasDifferentStarts(live)) return true;
  const wanted = valuesOf(merged, merges);
  const isCurrent = (entry: EntryState): boolean => {
    const values = valuesOf(entry, merges);
    return values.size === wanted.size && [...values].every((value) => wanted.has(value));
  };
  if (isCurrent(visibleEntry(live, merges) as EntryState)) return false;
  // Two nodes that copy an entry concurrently produce identical copies, so making another copy would not change the
  // result.
  return !live.every((member) => isFreshCopy(member) && isCurrent(member));
};

/**
 * Returns a string for each of an entry's values, including both visible values and values that lost a conflict.
 * Removals are omitted.
 */
export const valuesOf = ({ attributes }: EntryState, merges: DeclaredMerges): Set<string> => {
  const values = new Set<string>();
  for (const [name, state] of attributes) {
    // The entry's kind lets readers see the increments that a newer assignment or removal has missed.
    const declared = state.counter ? mergeInEntry(attributes, name, merges) : merges.get(name);
    if (name !== LINE) for (const value of valuesIn(state, declared)) values.add(`${name}\0${value}`);
  }
  return values;
};

const valuesIn = (stored: AttributeState, declared: DeclaredMerge): string[] => {
  const state = visibleState(stored, declared);
  if (state.counter) return [String(visibleValue(state, "counter"))];
  // A counter that was just set to a number equals a merged counter with that value. A needless copy would hide a
  // site's next increments until its hub has merged them.
  const assigned = stored.counter && state.register?.siblings.length === 0 && visibleValue(state, undefined);
  if (typeof assigned === "number") return [String(assigned)];
  const versions = (part: string, register: RegisterState): string[] =>
    versionsOf(register).flatMap(({ changeId, value }, at) =>
      value ? `${part} ${at === 0} ${changeId.ts} ${changeId.server}` : [],
    );
  return [
    ...(state.register ? versions("", state.register) : []),
    ...[...(state.map?.keys ?? []), ...(state.named ?? [])].flatMap(([part, register]) => versions(part, register)),
    ...[...(state.set?.elements ?? [])].flatMap(([key, { present }]) => (present ? key : [])),
  ];
};

/**
 * Returns whether a counter has different initial values in the entry's live copies. Such a difference would be listed
 * as a conflict.
 */
const hasDifferentStarts = (live: readonly EntryState[]): boolean => {
  const starts = new Map<string, string>();
  for (const { attributes, createdAt } of live)
    for (const [name, { counter, register }] of attributes) {
      if (!counter || register?.changeId.ts !== createdAt.ts) continue;
      const start = String(register.value);
      if ((starts.get(name) ?? start) !== start) return true;
      starts.set(name, start);
    }
  return false;
};

const isFreshCopy = (member: EntryState): boolean =>
  member.attributes.has(LINE) && compareChangeIds(newestChangeOfEntry(member), member.createdAt) === 0;
