import {
  ASSIGNED,
  type AttributeState,
  type ChangeId,
  NO_CONTEXT,
  type ValueBytes,
  type Version,
  versionsOf,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { encodeRows, mergedRows, type Rows, sumOfRows } from "./client-counts.js";

/*
 * This file reads and writes the hidden note `ASSIGNED`. Its rows hold, for each server, the sum of the differences that
 * it has added. The row "" holds the difference that plain numbers have made, of which only the latest counts.
 */

const notesOf = ({ named }: AttributeState): readonly Version[] => {
  const register = named?.get(ASSIGNED);
  return register ? versionsOf(register).filter(({ value }) => value !== undefined) : [];
};

const rowsIn = (notes: readonly Version[]): Rows => mergedRows(notes.map(({ value }) => value as ValueBytes));

/**
 * Returns the note for a write that changes the counter in `state` by `difference`.
 *
 * @param isPlain whether the write stores a plain number instead of changing the writer's total.
 */
export const assignmentNote = (
  state: AttributeState,
  difference: number,
  { server, ts }: ChangeId,
  isPlain: boolean,
): ValueBytes => {
  const rows = rowsIn(notesOf(state));
  const key = isPlain ? "" : server;
  const [step, amount] = rows.get(key) ?? [0, 0];
  return encodeRows(rows.set(key, [isPlain ? Math.max(ts, step + 1) : step + 1, amount + difference]));
};

/**
 * Returns, for each of several concurrent assignments, the value that the counter would have without the others. The
 * newest comes first. Returns an empty list if the assignments have not distorted the value `shown`.
 */
export const concurrentAssignments = (state: AttributeState, visible: number): readonly Version[] => {
  const notes = notesOf(state);
  if (notes.length < 2) return [];
  const incremented = visible - sumOfRows(rowsIn(notes));
  const values = notes.map((note) => incremented + sumOfRows(rowsIn([note])));
  if (values.every((value) => value === visible)) return [];
  return notes.map(({ changeId }, at) => ({ changeId, context: NO_CONTEXT, value: encodeValue(values[at] as number) }));
};

/** Returns `state` without the note, or `state` itself if it has none. */
export const withoutAssignments = (state: AttributeState): AttributeState => {
  if (!state.named?.has(ASSIGNED)) return state;
  const named = new Map([...state.named].filter(([type]) => type !== ASSIGNED));
  return { ...state, named: named.size === 0 ? undefined : named };
};
