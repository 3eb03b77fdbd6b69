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
  /** Whether references in the attribute stay although their targets are gone. */
  readonly isAccepted?: boolean;
}

/**
 * Returns `state`, the new state of an attribute of `entry`, with a note on the values that the change has written
 * again. These values keep their original change id, which decides who owns a unique value.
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
    if (since) standings.set(key, [readValue(bytes), changeId.ts, since.ts, since.server, isAccepted]);
  }
  if (standings.size === 0) return state;
  return writeNamed(state, STANDING, encodeValue([...standings.values()] as unknown as Value), changeId);
};

const keyOf = (value: Value): string => elementKey(encodeValue(value));

/**
 * Returns `after`, in which a counter was set to a number, with the note that reveals a concurrent assignment.
 *
 * @param hasHistory whether history is on, so that another node may revert an increment concurrently.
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
  // The next copy of a restored entry replaces its plain numbers, so only the notes can reveal that they conflict.
  const isRestored = newestCopyIn(countedRowsOf(before).keys()) !== "";
  const tracksReverts = before.counter !== undefined && (hasHistory || isRestored);
  // Concurrent plain numbers are an ordinary conflict, which needs no note.
  if (!before.named?.has(ASSIGNED) && !tracksReverts && (isPlain || difference === 0)) return after;
  return writeNamed(
    after,
    ASSIGNED,
    assignmentNote(before, { changeId, difference, isPlain, tracksReverts }),
    changeId,
  );
};
