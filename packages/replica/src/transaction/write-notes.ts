import {
  ASSIGNED,
  type AttributeState,
  type ChangeId,
  COMBINED_STANDING,
  type EntryState,
  elementBytes,
  elementKey,
  STANDING,
  type Value,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import type { EntryKind } from "../api/entry-kinds.js";
import type { AttributeSchema } from "../api/schema.js";
import { visibleValues } from "../constraint/ruled-values.js";
import type { DeclaredMerges } from "../database/constraint-index.js";
import { countedRowsOf } from "../merge-type/client-counts.js";
import { newestCopyIn } from "../merge-type/copy-rows.js";
import { assignmentNote } from "../merge-type/counter-assignments.js";
import { writeNamed } from "../merge-type/merge-type-writes.js";
import { type DatedValue, type Standing, standingsFor, standingsOf } from "../merge-type/standings.js";
import { visibleValue } from "../merge-type/visible-value.js";

export interface StandingWrite {
  readonly changeId: ChangeId;
  readonly merges: DeclaredMerges;
  /** Whether references in the attribute are kept even though their targets no longer exist. */
  readonly isAccepted?: boolean;
}

/**
 * Returns whether a write to an attribute must go through `withStandings`. A value that is written again keeps its
 * claim to a unique value or a composite key, and a dangling reference that was accepted stays accepted.
 */
export const needsStandings = (
  before: AttributeState,
  name: string,
  rules: AttributeSchema | undefined,
  kind: EntryKind | undefined,
): boolean => {
  if (rules?.unique || before.named?.has(STANDING)) return true;
  for (const { key } of kind?.attributes.values() ?? []) if (key?.some(({ stored }) => stored === name)) return true;
  return false;
};

/**
 * Records which existing values the change has rewritten, as metadata in `state` (the attribute's new state). These
 * values keep their original change ID, which determines the entry that owns a unique value.
 */
export const withStandings = (
  entry: EntryState,
  attribute: string,
  state: AttributeState,
  { changeId, merges, isAccepted = false }: StandingWrite,
): AttributeState => {
  const visibleIn = (one: AttributeState) =>
    visibleValues({ ...entry, attributes: new Map([[attribute, one]]) }, [attribute], merges);
  const before = visibleIn(entry.attributes.get(attribute) ?? {});
  const originals = new Map(before.map((value) => [elementKey(value.bytes), value.changeId]));
  const named = new Map([...(state.named ?? [])].filter(([type]) => type !== STANDING && type !== COMBINED_STANDING));
  const values = visibleIn({ ...state, named }).map(({ bytes, changeId: written }): DatedValue => {
    const key = elementKey(bytes);
    return { key, written, since: originals.get(key) ?? written };
  });
  const former = standingsOf(state);
  const wereAccepted = new Set(former.flatMap(([value, , , , wasAccepted]) => (wasAccepted ? keyOf(value) : [])));
  const accepted = values
    .filter(({ key, written }) => wereAccepted.has(key) || (isAccepted && written.ts === changeId.ts))
    .map(
      ({ key, since, written }): Standing => [readValue(elementBytes(key)), written.ts, since.ts, since.server, true],
    );
  const standings = [...standingsFor(values), ...accepted];
  if (standings.length === 0 && former.length === 0) return state;
  return writeNamed(state, STANDING, encodeValue(standings as unknown as Value), changeId);
};

const keyOf = (value: Value): string => elementKey(encodeValue(value));

/**
 * Adds metadata to `after` so that concurrent assignments can be detected. `after` is the state of a counter that was
 * just set to a number.
 *
 * @param hasHistory whether history is enabled, in which case another node may revert an increment concurrently.
 */
export const withAssignment = (
  before: AttributeState,
  after: AttributeState,
  changeId: ChangeId,
  hasHistory: boolean,
  isCount = false,
): AttributeState => {
  const numberIn = (state: AttributeState): number => Number(visibleValue(state, "counter") ?? 0);
  const value = numberIn(after);
  const difference = value - numberIn(before);
  const isPlain = after.register !== before.register;
  // Restoring an entry again overwrites the numbers that were assigned to its counters, so only the assignment metadata
  // can reveal a conflict between those assignments.
  const isRestored = newestCopyIn(countedRowsOf(before).keys()) !== "";
  const tracksReverts = before.counter !== undefined && (hasHistory || isRestored);
  const counted = isCount ? ([after, value] as const) : undefined;
  const note = assignmentNote(before, { changeId, counted, difference, isPlain, tracksReverts });
  return writeNamed(after, ASSIGNED, note, changeId);
};
