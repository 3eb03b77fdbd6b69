import {
  type AttributeState,
  type ChangeId,
  COUNTED,
  causalChangesOfAttribute,
  type Uuid,
  type ValueBytes,
  valuesIn,
} from "@concordat/crdt";
import { microsOfRecord, transactionIdOf } from "../database/record-uuid.js";
import { countedRowsOf, mergedRows, type Rows } from "./client-counts.js";
import { parseMemberRowKey } from "./copy-rows.js";
import { rememberedByContent } from "./remembered-by-content.js";

/*
 * A revert cancels an amount by sending a *compensation*, which is the total of a client with the name `COUNT TURN`.
 * Setting a counter to a number cancels every amount that the writer has seen. If both happen concurrently, the
 * amount is cancelled twice. To reveal that, an assignment adds these rows to its `ASSIGNED` note:
 *
 *     @WRITER   the time of the newest change to the counter that the assignment has seen from that writer
 *     @=SUM     the sum of the compensations that it has seen for those changes, with its own time as the step
 *
 * Their amounts are 0, so they do not change the counter's value.
 */

const SEEN = "@";
const SEEN_SUM = "@=";
const WRITER_DIGITS = 8;

/** Returns the name of the compensation that cancels a transaction's increment. */
export const countNameOf = (transactionId: Uuid): string => transactionId.slice("ffffffff-".length).replaceAll("-", "");

/**
 * Returns the name of the compensation that cancels a client's step. The compensation uses the time of that step as its
 * own step number.
 */
export const clientCountNameOf = (by: string, step: number): string => `revert ${by} ${step}`;

export const isSeenRow = (key: string): boolean => key.startsWith(SEEN);

/** Returns the rows that record which changes in `state` a counter assignment has seen. */
export const seenRowsOf = (state: AttributeState, { ts }: ChangeId): Rows => {
  const counted = countedRowsOf(state);
  const changes = [...causalChangesOfAttribute(state)].map(({ changeId }) => changeId);
  for (const [key, [step]] of counted) {
    const server = parseMemberRowKey(key)?.server;
    if (server) changes.push({ ts: step, server });
  }
  const rows: Rows = new Map();
  for (const change of changes) {
    const key = SEEN + transactionIdOf(change).slice(-WRITER_DIGITS);
    if (change.ts > (rows.get(key)?.[0] ?? 0)) rows.set(key, [change.ts, 0]);
  }
  return rows.set(SEEN_SUM + sumOf(compensationsIn(counted).filter((one) => isSeen(one, rows))), [ts, 0]);
};

/**
 * Returns the total amount that was cancelled twice: once by the assignment, and once by a concurrent revert. The
 * result is 0 if the assignment has itself been reverted, or if it does not record what it has seen.
 */
export const missedCompensations = ({ named }: AttributeState, assignment: ValueBytes): number =>
  missedIn([assignment, ...valuesIn(named?.get(COUNTED))]);

/**
 * `notes` contains the `ASSIGNED` note, followed by the `COUNTED` notes. The result is cached, because every write to
 * the counter needs it.
 */
const missedIn = rememberedByContent((notes): number => {
  const assignment = mergedRows(notes.slice(0, 1));
  const [key, [assignedMicros] = []] = [...assignment].find(([one]) => one.startsWith(SEEN_SUM)) ?? [];
  if (key === undefined) return 0;
  const all = compensationsIn(mergedRows(notes.slice(1)));
  if (sumOf(all.filter(({ micros }) => micros === assignedMicros)) !== 0) return 0;
  return sumOf(all.filter((one) => isSeen(one, assignment))) - Number(key.slice(SEEN_SUM.length)) || 0;
});

/** Returns whether an assignment had seen the amount with the name `countName`, which was added at `micros`. */
export const hasSeenCount = (assignment: Rows, countName: string, micros: number): boolean => {
  const count = compensationOf(`+${countName} 1`, micros, 0);
  return count !== undefined && isSeen(count, assignment);
};

interface Compensation {
  /** When the compensated amount was added, in microseconds. */
  readonly micros: number;
  /** The writer that added the amount. It is unknown if the amount came from a client's running total. */
  readonly writer: string | undefined;
  readonly amount: number;
}

const compensationsIn = (rows: Rows): Compensation[] =>
  [...rows].flatMap(([key, [step, amount]]) => compensationOf(key, step, amount) ?? []);

const compensationOf = (key: string, step: number, amount: number): Compensation | undefined => {
  if (key.startsWith("+revert ")) return step > 0 ? { micros: step, writer: undefined, amount } : undefined;
  const parts = /^\+([0-9a-f]{4})(8[0-9a-f]{3})(8[0-9a-f]{3})([0-9a-f]{12}) \d+$/.exec(key);
  if (parts === null) return undefined;
  const id = ["ffffffff", ...parts.slice(1)].join("-") as Uuid;
  return { micros: microsOfRecord(id), writer: id.slice(-WRITER_DIGITS), amount };
};

const isSeen = ({ micros, writer }: Compensation, assignment: Rows): boolean =>
  writer === undefined
    ? [...assignment].some(([key, [step]]) => isSeenRow(key) && !key.startsWith(SEEN_SUM) && micros <= step)
    : micros <= (assignment.get(SEEN + writer)?.[0] ?? 0);

const sumOf = (compensations: readonly Compensation[]): number =>
  compensations.reduce((sum, { amount }) => sum + amount, 0);
