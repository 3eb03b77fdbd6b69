import {
  type AttributeState,
  type ChangeId,
  compareChangeIds,
  conflictsIn,
  type EntryConflict,
  type EntryState,
  isPlainEntry,
  type MergeKind,
  NO_CONTEXT,
  newestChangeOf,
  type OverwriteConflict,
  overwritesIn,
  sameValue,
  type Value,
  type Version,
  versionsOf,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import type { DeclaredMerge, DeclaredMerges } from "../../database/constraint-index.js";
import { concurrentAssignments } from "../kind/counter-assignments.js";
import {
  type AttributeParts,
  isAlone,
  isLeft,
  kindShown,
  PARTED_KINDS,
  shownState,
  stateAs,
  statesOf,
  takesValue,
} from "../kind/shown-state.js";
import { visibleValue } from "../kind/visible-value.js";

/**
 * The conflicts of `conflictsIn`, and in attributes with values of several merge kinds, those that the attribute's own
 * kind cannot hold. Pure.
 */
export const shownConflicts = (entry: EntryState, merges: DeclaredMerges): EntryConflict[] => {
  if (entry.kind === "tombstone") return conflictsIn(entry);
  const mixed = [...entry.attributes].filter(([name, state]) => !isAlone(state, merges.get(name)));
  if (mixed.length === 0) return conflictsIn(entry);
  const others = new Map([...entry.attributes].filter(([name, state]) => isAlone(state, merges.get(name))));
  return [
    ...conflictsIn({ ...entry, attributes: others }),
    ...mixed.flatMap(([name, state]) => overwritesAmong(name, state, merges.get(name))),
  ];
};

/** Whether `state` holds a value that readers of `kind` do not see. */
export const hasLostValues = (state: AttributeState, kind: DeclaredMerge): boolean =>
  overwritesAmong("", state, kind).length > 0;

/** Skips the search in plain entries, which are most. */
export const hasConflicts = (state: EntryState | undefined, merges: DeclaredMerges): boolean =>
  state !== undefined && !isPlainUnder(state, merges) && shownConflicts(state, merges).length > 0;

/** Whether the entry has only registers with one value, and the schema declares no other kind for them. */
export const isPlainUnder = (state: EntryState, merges: DeclaredMerges): boolean => {
  if (!isPlainEntry(state)) return false;
  for (const [name, kind] of merges) if (typeof kind === "string" && state.attributes.has(name)) return false;
  return true;
};

const overwritesAmong = (attribute: string, state: AttributeState, declared: DeclaredMerge): OverwriteConflict[] => {
  const shown = shownState(state, declared);
  if (shown.named) return [];
  const parts = statesOf(state);
  const kind = kindShown(parts, declared);
  const value = visibleValue(shown, kind);
  const winner = versionAt(newestChangeOf(shown) ?? (newestChangeOf(state) as ChangeId), value);
  const losers = [...plainLosers(parts, kind), ...otherLosers(parts, kind)]
    .filter((version) => version.value !== undefined && !sameValue(version.value, winner.value))
    .sort((one, other) => compareChangeIds(other.changeId, one.changeId));
  const keys = kind === "map" ? overwritesIn(new Map([[attribute, shown]])) : [];
  if (losers.length > 0) return [{ kind: "overwrite", attribute, key: undefined, winner, losers }, ...keys];
  const [latest, ...earlier] = kind === "counter" ? concurrentAssignments(state, Number(value ?? 0)) : [];
  return latest ? [{ kind: "overwrite", attribute, key: undefined, winner: latest, losers: earlier }] : keys;
};

const versionAt = (changeId: ChangeId, value: Value | undefined): Version => ({
  changeId,
  context: NO_CONTEXT,
  value: value === undefined ? undefined : encodeValue(value),
});

/** Plain values that `kind` cannot hold; of a register or a counter, all but the newest. */
const plainLosers = ({ plain }: AttributeParts, kind: MergeKind): readonly Version[] => {
  if (kind === "register") return plain.slice(1);
  const fits = ({ value }: Version): boolean => value !== undefined && takesValue(kind, readValue(value));
  const start = kind === "counter" ? plain.find(fits) : undefined;
  return plain.filter((version) => !fits(version) || (start !== undefined && !sameValue(version.value, start.value)));
};

/** What the attribute holds of other kinds. A counter at 0 lost nothing. */
const otherLosers = (parts: AttributeParts, kind: MergeKind): readonly Version[] =>
  PARTED_KINDS.filter((other) => other !== kind && isLeft(parts, other)).flatMap((other) => {
    const { named } = parts.state;
    const own = { [other]: parts.state[other] };
    const alone = other === "counter" ? stateAs(parts, other) : stateAs(statesOf({ ...own, named }), other);
    const value = visibleValue(alone, other);
    const changeId = newestChangeOf(own) as ChangeId;
    const hidden = [...(alone.map?.keys.values() ?? [])].flatMap((register) =>
      versionsOf(register)
        .slice(1)
        .filter((version) => !sameValue(version.value, register.value)),
    );
    return value === undefined || value === 0 ? hidden : [versionAt(changeId, value), ...hidden];
  });
