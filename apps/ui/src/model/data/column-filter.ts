import type { Field, FieldType } from "./field.js";
import { OPERATORS, pathText } from "./filter-completion.js";
import { periodOf } from "./period.js";
import { readField } from "./read-field.js";
import type { Reading } from "./reading.js";
import { isObject } from "./value.js";

/** A comparison offered by a column's filter. `missing` means `eq null`. */
export interface Comparison {
  readonly operator: string;
  readonly words: string;
}

const COMPARISONS: Readonly<Record<FieldType, readonly string[]>> = {
  text: ["co", "eq", "ne", "sw", "ew", "gt", "lt"],
  number: ["eq", "ne", "gt", "ge", "lt", "le"],
  time: ["eq", "ge", "le", "gt", "lt"],
  day: ["eq", "ge", "le", "gt", "lt"],
  boolean: ["eq"],
  reference: ["eq", "ne", "co"],
  set: ["eq", "ne"],
  map: [],
  file: [],
  json: [],
};

const TIME_WORDS: Readonly<Record<string, string>> = {
  eq: "is on",
  ne: "is not on",
  gt: "is after",
  ge: "is on or after",
  lt: "is before",
  le: "is on or before",
};

export const operatorWords = (operator: string, isTime: boolean): string =>
  (isTime ? TIME_WORDS[operator] : undefined) ?? OPERATORS[operator] ?? "has no value";

/** Returns the comparisons for a column's type, with the most common one first. */
export const comparisonsFor = (type: FieldType): readonly Comparison[] =>
  [...COMPARISONS[type], "pr", "missing"].map((operator) => ({
    operator,
    words: operatorWords(operator, type === "time" || type === "day"),
  }));

export const takesOperand = (operator: string): boolean => operator !== "pr" && operator !== "missing";

/**
 * Returns the condition in filter syntax, or a validation error for the user's input. Local times and names of
 * referenced entries are left as the user typed them, because `meantFilter` converts them later.
 */
export const columnCondition = (field: Pick<Field, "name" | "type" | "text">, operator: string): Reading => {
  const path = pathText(field.name);
  if (!takesOperand(operator)) return { value: `${path} ${operator === "pr" ? "pr" : "eq null"}` };
  const isText = field.type === "text" || field.type === "reference";
  if (field.text === "" && isText) return { problem: "Enter a value." };
  const period = field.type === "time" && periodOf(field.text.trim()) ? field.text.trim() : undefined;
  const reading = isText || period ? { value: period ?? field.text } : readField(field);
  if ("problem" in reading) return reading;
  const { value } = reading;
  return {
    value: `${path} ${operator} ${isObject(value) ? (value.$integer ?? value.$double) : JSON.stringify(value)}`,
  };
};
