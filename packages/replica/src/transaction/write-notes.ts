import {
  ASSIGNED,
  type AttributeState,
  type ChangeId,
  type EntryState,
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
import { type Standing, standingsOf } from "../merge-type/visible-state.js";
import { visibleValue } from "../merge-type/visible-value.js";

export interface StandingWrite {
  readonly changeId: ChangeId;
  readonly merges: DeclaredMerges;
  /** Whether references in the attribute are kept even though their targets no longer exist. */
  readonly isAccepted?: boolean;
}

/**
 * Returns whether a write to an attribute must go through `withStandings`. A value that is written again keeps its claim
 * to a unique value or a composite key, and a dangling reference that was accepted stays accepted.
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
  const visibleBy = (one: EntryState) =>
    new Map(visibleValues(one, [attribute], merges).map((value) => [elementKey(value.bytes), value]));
  const [before, after] = [visibleBy(entry), visibleBy({ ...entry, attributes: new Map([[attribute, state]]) })];
  const standings = new Map<string, Standing>();
  for (const one of standingsOf(state)) if (after.has(keyOf(one[0]))) standings.set(keyOf(one[0]), one);
  for (const [key, { bytes, changeId: written }] of after) {
    const since = written.ts === changeId.ts && before.get(key)?.changeId;
    if (!since || since.ts === changeId.ts) continue;
    const wasAccepted = standings.get(key)?.[4] === true;
    standings.set(key, [readValue(bytes), changeId.ts, since.ts, since.server, isAccepted || wasAccepted]);
  }
  // The note repeats the values, so it must not outlive them.
  if (standings.size === 0 && standingsOf(state).length === 0) return state;
  return writeNamed(state, STANDING, encodeValue([...standings.values()] as unknown as Value), changeId);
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
): AttributeState => {
  const numberIn = (state: AttributeState): number => Number(visibleValue(state, "counter") ?? 0);
  const difference = numberIn(after) - numberIn(before);
  const isPlain = after.register !== before.register;
  // Restoring an entry again overwrites the numbers that were assigned to its counters, so only the assignment metadata
  // can reveal a conflict between those assignments.
  const isRestored = newestCopyIn(countedRowsOf(before).keys()) !== "";
  const tracksReverts = before.counter !== undefined && (hasHistory || isRestored);
  // Concurrent writes of plain numbers cause an ordinary conflict, which needs no extra metadata.
  if (!before.named?.has(ASSIGNED) && !tracksReverts && (isPlain || difference === 0)) return after;
  return writeNamed(
    after,
    ASSIGNED,
    assignmentNote(before, { changeId, difference, isPlain, tracksReverts }),
    changeId,
  );
};
