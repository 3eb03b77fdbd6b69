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

/**
 * Adds the rows for those increments that their clients' totals do not include yet. Returns those increments, and the
 * provisional totals that end with one of them.
 *
 * @param latestOf returns a client's total before the increments.
 */
export const addProvisionalParts = <Part extends ProvisionalPart>(
  rows: Rows,
  increments: readonly Part[],
  latestOf: (by: string) => Total,
): { readonly added: Part[]; readonly totals: ClientCount[] } => {
  const partsByClient = takeParts(rows);
  const [added, totals] = [[] as Part[], new Map<string, ClientCount>()];
  for (const part of increments) {
    const { by, increment, step } = part;
    const known = totals.get(by) ?? latestOf(by);
    if (step <= known.step && !lacksStep(partsByClient.get(by), step)) continue;
    const parts = partsByClient.get(by) ?? { base: NO_TOTAL, amountsByStep: new Map() };
    if (step > known.step && !parts.amountsByStep.has(known.step)) parts.base = known;
    parts.amountsByStep.set(step, increment);
    partsByClient.set(by, parts);
    totals.set(by, { by, step: Math.max(step, known.step), total: known.total + increment });
    added.push(part);
  }
  for (const [by, parts] of partsByClient) putParts(rows, by, parts);
  return { added, totals: [...totals.values()].filter(({ by, step }) => step > latestOf(by).step) };
};

/** Returns whether a client's provisional total has a later step, but lacks the increment at this step. */
export const skipsStep = (rows: Rows, by: string, step: number): boolean => lacksStep(takeParts(rows).get(by), step);

const lacksStep = (parts: Parts | undefined, step: number): boolean =>
  parts !== undefined && parts.base.step < step && !parts.amountsByStep.has(step);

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
