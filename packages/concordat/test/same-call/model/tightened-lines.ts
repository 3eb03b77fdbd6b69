// The rules of docs/guides/schema-changes.md for an edit of order lines that a tightened validator no longer accepts.
import { isSame, type Values } from "./values.js";

/**
 * What the newer release has added to its validator: a minimum quantity, the required member `unit`, that member with a
 * fallback for the whole line, or a filter for the lines below the minimum.
 */
export type Tightening = "minimum" | "member" | "fallback" | "filter";

export const FALLBACK: Values = { name: "unknown", quantity: 1, unit: "piece" };

export interface Outcome {
  /** The stored lines, or `undefined` if the edit is rejected. */
  readonly lines: readonly Values[] | undefined;
  /** Whether the edit is rejected if its lines cannot be matched with those that a filter returns. */
  readonly mayBeRejected?: boolean;
}

/** Returns the names of the members that the tightened validator objects to. */
export const invalidMembersOf = (tightening: Tightening, { quantity, unit }: Values): string[] => {
  const hasMinimum = tightening === "minimum" || tightening === "filter";
  const isQuantity = typeof quantity === "number" && (!hasMinimum || quantity >= 1);
  return [...(isQuantity ? [] : ["quantity"]), ...(hasMinimum || unit !== undefined ? [] : ["unit"])];
};

export const normalized = (line: Values): Values => ({ ...line, name: String(line.name).trim().toLowerCase() });

/**
 * Returns the outcome of writing the lines `after` over the lines `before`.
 *
 * @param isMap whether each line is a value of its own. Otherwise, all lines are validated together.
 */
export const outcomeOf = (tightening: Tightening, isMap: boolean, before: Values[], after: Values[]): Outcome => {
  const isValid = (line: Values): boolean => invalidMembersOf(tightening, line).length === 0;
  const written = after.filter((line) => !before.includes(line));
  if (tightening === "filter") {
    const lines = after.filter((line) => isValid(line) || before.includes(line)).map(normalized);
    return { lines, mayBeRejected: !written.every(isValid) };
  }
  if ((isMap ? written : after).every(isValid)) return { lines: after.map(normalized) };
  if (tightening === "fallback") return { lines: undefined };
  const invalidValuesOf = (lines: Values[]): unknown[] =>
    lines.flatMap((line) => invalidMembersOf(tightening, line).map((member) => line[member]));
  const countIn = (lines: Values[], value: unknown): number =>
    invalidValuesOf(lines).filter((other) => isSame(other, value)).length;
  const isExcused = (value: unknown): boolean => value !== undefined && countIn(after, value) <= countIn(before, value);
  return { lines: isMap || !invalidValuesOf(after).every(isExcused) ? undefined : after };
};
