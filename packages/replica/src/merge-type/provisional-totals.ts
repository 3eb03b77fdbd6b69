import type { ClientCount } from "../api/entry.js";

/*
 * A node that lacks some of a client's transactions can compute only a provisional total for that client. If the true
 * total is lost, the provisional total keeps the highest step, and would hide the earlier increments when they arrive.
 *
 * The `COUNTED` note therefore lists the parts of such a total: the total on which it was built, and each increment
 * since. Their amounts are stored in the keys, so that those rows add nothing to the counter in any version.
 */

type Rows = Map<string, readonly [step: number, amount: number]>;
type Total = Pick<ClientCount, "step" | "total">;

export const PART_PREFIX = "?";
const PART_KEY = /^\?(\S+) (base|\d+) (-?\d{1,16})$/;
const NO_TOTAL: Total = { step: -1, total: 0 };

/** One increment in a client's provisional total. */
export interface ProvisionalPart extends Pick<ClientCount, "by" | "step"> {
  readonly increment: number;
}

interface Parts {
  base: Total;
  readonly amountsByStep: Map<number, number>;
}

/** Adds the rows that explain the provisional total `next`, which builds on the client's total `known`. */
export const addProvisionalParts = (rows: Rows, known: Total, next: ClientCount): Rows => {
  const partsByClient = takeParts(rows);
  const parts = partsByClient.get(next.by) ?? { base: NO_TOTAL, amountsByStep: new Map() };
  if (!parts.amountsByStep.has(known.step)) parts.base = known;
  parts.amountsByStep.set(next.step, next.total - known.total);
  for (const [by, one] of partsByClient.set(next.by, parts)) putParts(rows, by, one);
  return rows;
};

/**
 * Adds an increment to a provisional total that has a later step. Returns whether `rows` has changed, which is not the
 * case if the client's total already includes that step.
 */
export const insertProvisionalPart = (rows: Rows, { by, increment, step }: ProvisionalPart): boolean => {
  const partsByClient = takeParts(rows);
  const parts = partsByClient.get(by);
  const isMissing = parts !== undefined && parts.base.step < step && !parts.amountsByStep.has(step);
  if (isMissing) parts.amountsByStep.set(step, increment);
  for (const [client, one] of partsByClient) putParts(rows, client, one);
  return isMissing;
};

/**
 * Rebuilds each provisional total in `rows` on the client's latest true total, and drops the parts that it includes.
 *
 * @param all the rows of all versions of the note, including those that have lost to a higher step.
 */
export const rebaseProvisionalTotals = (rows: Rows, all: readonly (readonly [string, number, number])[]): Rows => {
  const partsByClient = takeParts(rows);
  for (const [key, step, total] of all) {
    const parts = key.startsWith("+") ? partsByClient.get(key.slice(1)) : undefined;
    if (parts && !parts.amountsByStep.has(step)) parts.base = laterTotal(parts.base, { step, total });
  }
  for (const [by, { amountsByStep, base }] of partsByClient) {
    const later = new Map([...amountsByStep].filter(([step]) => step > base.step));
    const [latestStep = -1] = rows.get(`+${by}`) ?? [];
    const total = [...later].reduce((sum, [step, amount]) => (step <= latestStep ? sum + amount : sum), base.total);
    if (later.has(latestStep)) rows.set(`+${by}`, [latestStep, total]);
    if (later.size > 0) putParts(rows, by, { base, amountsByStep: later });
  }
  return rows;
};

/** Removes the parts from `rows`, and returns them by client. */
const takeParts = (rows: Rows): Map<string, Parts> => {
  const partsByClient = new Map<string, Parts>();
  for (const [key, [step]] of rows) {
    const [, by, role, amount] = PART_KEY.exec(key) ?? [];
    if (by === undefined) continue;
    const parts = partsByClient.get(by) ?? { base: NO_TOTAL, amountsByStep: new Map() };
    if (role === "base") parts.base = laterTotal(parts.base, { step, total: Number(amount) });
    else parts.amountsByStep.set(step, Number(amount));
    partsByClient.set(by, parts);
    rows.delete(key);
  }
  return partsByClient;
};

const putParts = (rows: Rows, by: string, { amountsByStep, base }: Parts): void => {
  if (base.step >= 0) rows.set(`${PART_PREFIX}${by} base ${base.total}`, [base.step, 0]);
  for (const [step, amount] of amountsByStep) rows.set(`${PART_PREFIX}${by} ${step} ${amount}`, [step, 0]);
};

const laterTotal = (one: Total, other: Total): Total =>
  other.step > one.step || (other.step === one.step && other.total > one.total) ? other : one;
