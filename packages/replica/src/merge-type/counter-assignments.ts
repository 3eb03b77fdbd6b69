import {
  ASSIGNED,
  type AttributeState,
  type ChangeId,
  COMBINED_ADJUSTMENT,
  COUNTED,
  compareChangeIds,
  DEFAULT_MICROS,
  type LiveEntry,
  NO_CONTEXT,
  type ValueBytes,
  type Version,
  versionsOf,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import { ADJUSTMENT_STEP } from "../api/counter-readings.js";
import { firstCreationOf } from "../database/line-note.js";
import { countedRowsOf, encodeRows, mergedRows, type Rows, sumOfRows } from "./client-counts.js";
import { isSeenRow, missedCompensations, seenRowsOf } from "./compensations.js";

/*
 * This file reads and writes the hidden note `ASSIGNED`. The note has a row for each server, which contains the net
 * amount by which that server's assignments have changed the counter. The row "" contains the difference caused by
 * writing plain numbers. Only the latest plain number applies. A client sends an assignment as a part of its running
 * total, so its assignments have the row `+CLIENT`, whose step is the number of its transaction. Imports up to version
 * 2.0 wrote an export's edits as a running total, which the row `=CLIENT` repeats. Its step is the time of the import.
 *
 * An assignment whose amount is 0 must be noticed too. The step of a server's row is the number of its assignments, and
 * the row `*CLIENT` has that number for a client. The row `#STATE` describes the counter as the last count has left it.
 * Its step is 1 if that count was a confirmation, which is a count whose amount is 0.
 */

const notesOf = ({ named }: AttributeState): readonly Version[] => {
  const register = named?.get(ASSIGNED);
  return register ? versionsOf(register).filter(({ value }) => value !== undefined) : [];
};

const rowsIn = (notes: readonly Version[]): Rows => mergedRows(notes.map(({ value }) => value as ValueBytes));

const CLIENT_PREFIX = "+";
const SHEET_PREFIX = "=";
const TALLY_PREFIX = "*";
const LAST_COUNT_PREFIX = "#";

/** A prime that keeps the contribution of a timestamp to an adjustment within the range of exact integers. */
const TIME_MODULUS = 999_983;

/**
 * Returns a counter's adjustment, and the number of its assignments. The adjustment is the net amount by which
 * assignments have changed the counter, so increments do not affect it. A plain number may have no note. It is not
 * counted, and contributes an arbitrary amount that is derived from its time.
 */
export const assignmentsOf = (state: AttributeState, createdAt: ChangeId): Assigned => {
  const { adjustment, assignments } = ownAssignmentsOf(state, createdAt);
  return { adjustment: adjustment + correctionIn(state, 0), assignments: assignments + correctionIn(state, 1) };
};

type Assigned = Record<"adjustment" | "assignments", number>;

const assignmentsIn = (notes: readonly Version[]): Assigned => {
  const all = { adjustment: 0, assignments: 0 };
  rowsIn(notes).forEach((row, key) => {
    if (!isAmountRow(key)) return;
    all.adjustment += row[1];
    if (key !== "" && !key.startsWith(CLIENT_PREFIX) && !key.startsWith(SHEET_PREFIX)) all.assignments += row[0];
  });
  return all;
};

/** The note of a combined entry corrects the adjustment, and optionally the number of assignments. */
const correctionIn = ({ named }: AttributeState, at: 0 | 1): number => {
  const note = named?.get(COMBINED_ADJUSTMENT)?.value;
  const correction = note && [readValue(note)].flat()[at];
  return typeof correction === "number" ? correction : 0;
};

const ownAssignmentsOf = (state: AttributeState, createdAt: ChangeId): Assigned => {
  const own = state.named?.has(ASSIGNED) ? assignmentsIn(notesOf(state)) : { adjustment: 0, assignments: 0 };
  own.adjustment += plainAmount(state.register?.changeId.ts ?? DEFAULT_MICROS, createdAt);
  return own;
};

const plainAmount = (micros: number, createdAt: ChangeId): number =>
  micros === DEFAULT_MICROS || micros === createdAt.ts ? 0 : (1 + (micros % TIME_MODULUS)) * ADJUSTMENT_STEP;

/**
 * Gives each counter of a combined entry the adjustment that follows from `creations`. The combined attribute cannot
 * provide it, because an increment changes which registers and notes of the creations are visible.
 */
export const withAdjustments = (combined: LiveEntry, creations: readonly LiveEntry[]): LiveEntry => {
  const names = new Set<string>();
  for (const { attributes } of creations) for (const [name, { counter }] of attributes) if (counter) names.add(name);
  if (names.size === 0) return combined;
  const createdAt = firstCreationOf(combined) ?? combined.createdAt;
  const attributes = new Map(combined.attributes);
  for (const name of names) {
    const state = attributes.get(name) ?? {};
    const adjustment = adjustmentAmong(creations, name, createdAt);
    const own = ownAssignmentsOf(state, createdAt);
    const correction = adjustment - own.adjustment;
    const missing = assignmentsIn(notesAmong(creations, name)).assignments - own.assignments;
    // If the combined attribute has no counter, readers need the note to recognize that it has an adjustment.
    const isNeeded = correction !== 0 || missing !== 0 || (!state.counter && adjustment !== 0);
    if (!isNeeded || !Number.isFinite(correction)) continue;
    const value = encodeValue(missing === 0 ? correction : [correction, missing]);
    // The note has the earliest time, so that it never wins over a value.
    const note = writtenRegister(undefined, { ...createdAt, ts: DEFAULT_MICROS }, value);
    attributes.set(name, { ...state, named: new Map(state.named).set(COMBINED_ADJUSTMENT, note) });
  }
  return { ...combined, attributes };
};

/** The newest number and the newest removal both contribute, because a removal affects only the creations it knew. */
const adjustmentAmong = (creations: readonly LiveEntry[], name: string, createdAt: ChangeId): number => {
  let [numberMicros, removalMicros] = [DEFAULT_MICROS, DEFAULT_MICROS];
  for (const creation of creations) {
    const { counter, register } = creation.attributes.get(name) ?? {};
    const micros = register?.changeId.ts ?? DEFAULT_MICROS;
    if (register?.value) numberMicros = Math.max(numberMicros, micros);
    // The purge drops a removal that has no counter, and a creation's own removal has replaced nothing.
    else if (counter && micros !== creation.createdAt.ts) removalMicros = Math.max(removalMicros, micros);
  }
  const noted = assignmentsIn(notesAmong(creations, name)).adjustment;
  return plainAmount(numberMicros, createdAt) + plainAmount(removalMicros, createdAt) + noted;
};

const notesAmong = (creations: readonly LiveEntry[], name: string): Version[] =>
  creations.flatMap(({ attributes }) => notesOf(attributes.get(name) ?? {}));

/** Returns the rows that the next note inherits. */
const isAmountRow = (key: string): boolean => !isSeenRow(key) && !key.startsWith(LAST_COUNT_PREFIX);

const amountsIn = (notes: readonly Version[]): Rows => new Map([...rowsIn(notes)].filter(([key]) => isAmountRow(key)));

/** Returns whether a count has set the counter to `value`, and nothing has changed the counter since. */
export const isLastCount = (state: AttributeState, value: number): boolean =>
  state.named?.has(ASSIGNED) === true && rowsIn(notesOf(state)).has(lastCountKey(state, value));

/** Returns whether the counter's last assignment was a count that has left the adjustment unchanged. */
export const isConfirmed = (state: AttributeState): boolean =>
  [...rowsIn(notesOf(state))].some(([key, [step]]) => key.startsWith(LAST_COUNT_PREFIX) && step === 1);

const lastCountRow = (amount: number): [step: number, amount: number] => [amount === 0 ? 1 : 0, 0];

/**
 * Describes a counter by its value, and by a sum that grows with every increment. A node's confirmation changes
 * neither, so two nodes that confirm the value at once do not provoke each other to confirm it again.
 */
const lastCountKey = (state: AttributeState, value: number): string => {
  const amounts = [...(state.counter?.totals.values() ?? [])].flatMap((one) => [one.increments, one.decrements]);
  for (const [key, [step]] of countedRowsOf(state)) if (key.startsWith(CLIENT_PREFIX)) amounts.push(step + 1);
  const activity = amounts.reduce((sum, amount) => sum + BigInt(Math.trunc(amount)), 0n);
  return `${LAST_COUNT_PREFIX}${value} ${activity}`;
};

/** The amount by which one transaction of a client has changed a counter through an assignment. */
export interface ClientAssignment {
  readonly by: string;
  readonly number: number;
  readonly increment: number;
  /** Set if the amount belongs to a count that the counter has already, and so is no further assignment. */
  readonly isRepeat?: boolean;
}

/**
 * Returns the note that adds the assignments of clients, or `undefined` if the counter's note already has them.
 *
 * @param value the counter's value, which includes the assignments.
 */
export const clientAssignmentNote = (
  state: AttributeState,
  value: number,
  assignments: readonly ClientAssignment[],
): ValueBytes | undefined => {
  const rows = amountsIn(notesOf(state));
  let [hasNews, sum] = [false, 0];
  for (const { by, increment, isRepeat, number } of assignments) {
    const [step, amount] = rows.get(CLIENT_PREFIX + by) ?? [0, 0];
    if (number <= step) continue;
    rows.set(CLIENT_PREFIX + by, [number, amount + increment]);
    if (!isRepeat) rows.set(TALLY_PREFIX + by, [(rows.get(TALLY_PREFIX + by)?.[0] ?? 0) + 1, 0]);
    [hasNews, sum] = [true, sum + increment];
  }
  return hasNews ? encodeRows(rows.set(lastCountKey(state, value), lastCountRow(sum))) : undefined;
};

/** Returns whether an import up to version 2.0 has written this note. The history treats its edit as an increment. */
export const isEditedTotal = (note: Version): boolean =>
  note.value !== undefined &&
  [...rowsIn([note])].some(([key, [step]]) => key.startsWith(SHEET_PREFIX) && step === note.changeId.ts);

/** Returns the notes without those that only repeat a client's assignment, because two nodes have applied it. */
const distinctNotesOf = (state: AttributeState): readonly Version[] => {
  const notes = notesOf(state);
  if (notes.length < 2) return notes;
  // Two nodes can disagree about whether a client's count has only repeated an earlier one.
  const rows = notes.map((note) => new Map([...amountsIn([note])].filter(([key]) => !key.startsWith(TALLY_PREFIX))));
  const includes = (whole: Rows, part: Rows): boolean =>
    [...part].every(([key, [step, amount]]) => {
      const [known = 0, knownAmount] = whole.get(key) ?? [];
      return (known === step && knownAmount === amount) || (known > step && key.startsWith(CLIENT_PREFIX));
    });
  const isRepeat = (own: Rows, at: number): boolean =>
    rows.some((other, otherAt) => includes(other, own) && (otherAt < at || !includes(own, other)));
  return notes.filter((_, at) => !isRepeat(rows[at] as Rows, at));
};

export interface Assignment {
  readonly changeId: ChangeId;
  /** For a count, the counter afterwards, and its value. */
  readonly counted?: readonly [state: AttributeState, value: number] | undefined;
  readonly difference: number;
  /** Whether the write stores a plain number instead of changing the writer's total. */
  readonly isPlain: boolean;
  /**
   * Whether the note records the changes that the writer has seen. This information is needed only to detect a
   * concurrent revert.
   */
  readonly tracksReverts: boolean;
}

/** Returns the note for an assignment to the counter in `state`. */
export const assignmentNote = (
  state: AttributeState,
  { changeId, counted, difference, isPlain, tracksReverts }: Assignment,
): ValueBytes => {
  const { server, ts } = changeId;
  const rows: Rows = new Map([...amountsIn(notesOf(state)), ...(tracksReverts ? seenRowsOf(state, changeId) : [])]);
  if (counted) rows.set(lastCountKey(...counted), lastCountRow(difference));
  const key = isPlain ? "" : server;
  const [step, amount] = rows.get(key) ?? [0, 0];
  return encodeRows(rows.set(key, [isPlain ? Math.max(ts, step + 1) : step + 1, amount + difference]));
};

/**
 * For each concurrent assignment, returns the value that the counter would have if that assignment had been the only
 * one. The newest assignment comes first. Returns an empty list if the assignments have not distorted the value
 * `visible`.
 */
export const concurrentAssignments = (state: AttributeState, visible: number): readonly Version[] => {
  const notes = distinctNotesOf(state);
  if (notes.length < 2) return [];
  const incremented = visible - sumOfRows(rowsIn(notes));
  const values = notes.map((note) => incremented + sumOfRows(rowsIn([note])));
  if (values.every((value) => value === visible)) return [];
  return notes.map(({ changeId }, at) => ({ changeId, context: NO_CONTEXT, value: encodeValue(values[at] as number) }));
};

/** Returns whether the attribute's plain value was written as an assignment to a counter. */
export const isAssignedNumber = (state: AttributeState): boolean =>
  notesOf(state).some(({ changeId }) => state.register && compareChangeIds(changeId, state.register.changeId) === 0);

/**
 * Returns the value that a counter would have without the reverts that were concurrent with its assignment, or
 * `undefined` if no revert has distorted the value `visible`.
 */
export const assignmentWithoutReverts = (state: AttributeState, visible: number): Version | undefined => {
  if (!state.named?.has(COUNTED)) return undefined;
  for (const note of notesOf(state)) {
    const missed = missedCompensations(state, note.value as ValueBytes);
    if (missed !== 0) return { changeId: note.changeId, context: NO_CONTEXT, value: encodeValue(visible - missed) };
  }
  return undefined;
};

/** Returns `state` without its `ASSIGNED` note, or `state` itself if it has none. */
export const withoutAssignments = (state: AttributeState): AttributeState => {
  if (!state.named?.has(ASSIGNED)) return state;
  const named = new Map([...state.named].filter(([type]) => type !== ASSIGNED));
  return { ...state, named: named.size === 0 ? undefined : named };
};
