import {
  type AttributeState,
  type ChangeId,
  counterValue,
  type NamedKind,
  type ValueBytes,
  valuesIn,
} from "@concordat/crdt";
import { encodeValue, readValue } from "@concordat/protocol";
import type { ClientCount } from "../../api/entry.js";

/**
 * A hidden state beside a counter that clients count in, each with a total of its own. A server adds what is new to its
 * own total, as any increment, and notes that here, so that what two servers have added counts once. Model, section 2.
 */
export const COUNTED: NamedKind = "x.concordat/counted";

/** By `+client` its total, by `-server` what that has added for clients, less than 0: the later step counts. */
export type Rows = Map<string, readonly [step: number, amount: number]>;

const rowsOf = ({ named }: AttributeState): Rows => mergedRows(valuesIn(named?.get(COUNTED)));

/** Merges encoded rows. For each key, the row with the highest step wins. */
export const mergedRows = (values: readonly ValueBytes[]): Rows => {
  const rows: Rows = new Map();
  for (const value of values)
    for (const [key, ...row] of readValue(value) as unknown as readonly (readonly [string, number, number])[]) {
      const [step, amount] = rows.get(key) ?? [-1, 0];
      if (row[0] > step || (row[0] === step && row[1] > amount)) rows.set(key, row);
    }
  return rows;
};

export const sumOfRows = (rows: Rows): number => [...rows.values()].reduce((sum, [, amount]) => sum + amount, 0);

export const encodeRows = (rows: Rows) => encodeValue([...rows].map(([key, row]) => [key, ...row]));

/** The sum of a counter, in which what clients have sent twice counts once. */
export const countedIn = (state: AttributeState): number =>
  (state.counter ? counterValue(state.counter) : 0) + sumOfRows(rowsOf(state));

/** What a count adds, and the rows after it; `undefined` if a later step is known, or this one. */
export const newInCount = (state: AttributeState, { by, step, total }: ClientCount, { server }: ChangeId) => {
  const rows = rowsOf(state);
  const [known, before] = rows.get(`+${by}`) ?? [-1, 0];
  if (step <= known) return undefined;
  const [turn, added] = rows.get(`-${server}`) ?? [0, 0];
  const amount = total - before;
  return { amount, value: encodeRows(rows.set(`+${by}`, [step, total]).set(`-${server}`, [turn + 1, added - amount])) };
};

/** The rows once a whole value has replaced the sum; `undefined` if they change nothing. */
export const settledCounts = (state: AttributeState, { ts }: ChangeId) => {
  const rows = rowsOf(state);
  const twice = sumOfRows(rows);
  return twice === 0 ? undefined : encodeRows(rows.set("", [ts, (rows.get("")?.[1] ?? 0) - twice]));
};
