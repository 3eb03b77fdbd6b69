// The rules of docs/guides/schema-changes.md for an edit of order lines that a tightened validator no longer accepts.
import { isSame, type Values } from "./values.js";

/**
 * What the newer release has added to its validator: a minimum quantity, the required member `unit`, that member with a
 * fallback for the whole line, or a filter for the lines below the minimum.
 */
export type Tightening = "minimum" | "member" | "fallback" | "filter";

export const FALLBACK: Values = { name: "unknown", quantity: 1, unit: "piece" };

export interface Outcome {
  /** Whether the edit is responsible for a problem. A client then rejects the edit, and a node warns. */
  readonly isInvalid: boolean;
  readonly lines: readonly Values[];
  /** The other warning that the edit causes. */
  readonly warning?: "unconverted_value" | "kept_element" | undefined;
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
    return { isInvalid: false, lines, warning: lines.every(isValid) ? undefined : "kept_element" };
  }
  if ((isMap ? written : after).every(isValid)) return { isInvalid: false, lines: after.map(normalized) };
  const warning = "unconverted_value";
  if (tightening === "fallback") {
    const lines = after.map((line) => (typeof line.quantity === "number" ? line : { ...FALLBACK, name: line.name }));
    return { isInvalid: false, lines, warning };
  }
  const invalidValuesOf = (lines: Values[]): unknown[] =>
    lines.flatMap((line) => invalidMembersOf(tightening, line).map((member) => line[member]));
  const countIn = (lines: Values[], value: unknown): number =>
    invalidValuesOf(lines).filter((other) => isSame(other, value)).length;
  const isExcused = (value: unknown): boolean => value !== undefined && countIn(after, value) <= countIn(before, value);
  return { isInvalid: isMap || !invalidValuesOf(after).every(isExcused), lines: after, warning };
};
