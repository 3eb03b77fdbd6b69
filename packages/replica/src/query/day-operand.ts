import { isDate, isDateText, isDayText, storedDateText } from "../api/date-value.js";
import { ReplicaError } from "../api/replica-error.js";
import { dayProblem } from "../api/value-type.js";

/**
 * Matches a prefix of YYYY-MM-DD, optionally followed by a sentinel such as "~". A number may be out of range. A single
 * digit that starts no month or day, as in "2026-2", lacks its leading zero and is not a prefix.
 */
const PREFIX = /^(?:\d{0,4}|\d{4}-(?:[01]?|\d\d(?:-(?:[0-3]?|\d\dT?))?))(?:([^\d\s])\1*)?$/u;

/** Matches a timestamp in ISO 8601 or SQL format. Captures the day and the time. */
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)[T ](\d[\d:.]*) ?(?:Z|UTC|[+-][\d:]+)?$/i;

export const isBound = (operator: string): boolean => ["gt", "gte", "lt", "lte"].includes(operator);

/** Returns the day of a timestamp at midnight, or `undefined` for any other value. */
export const dayOfMidnight = (operand: unknown): string | undefined => {
  const [, day, time = ""] = (typeof operand === "string" && TIMESTAMP.exec(operand)) || [];
  return /[1-9]/.test(time) ? undefined : day;
};

/** Matches the prefixes of YYYY-MM-DD. */
const DAY_START = /^(?:\d{0,4}|\d{4}-(?:[01]?|\d\d(?:-\d{0,2})?))$/;

const suitsDays = (operator: string, operand: string): boolean => {
  if (isBound(operator)) return PREFIX.test(operand) || TIMESTAMP.test(operand);
  if (operator === "startsWith") return DAY_START.test(operand);
  if (operator === "contains" || operator === "endsWith") return /^[\d-]*$/.test(operand);
  return isDayText(dayOfMidnight(operand) ?? operand);
};

/**
 * Rejects an operand that would select the wrong days or no day at all, because days are compared as strings.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectDayOperand = (attribute: string, operator: string, operand: unknown): void => {
  if (typeof operand === "string" && suitsDays(operator, operand)) return;
  throw new ReplicaError(
    "invalid_argument",
    `Invalid condition on ${JSON.stringify(attribute)}: The value ${dayProblem(operand as string)}.`,
  );
};

/**
 * Rejects an operand that would select the wrong dates, because dates are compared as strings.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectDateOperand = (attribute: string, operator: string, operand: unknown): void => {
  if (isBound(operator) ? isDateBound(operator, operand) : !isImpossibleDate(operand)) return;
  throw new ReplicaError(
    "invalid_argument",
    `Invalid condition on ${JSON.stringify(attribute)}: "${String(operand).slice(0, 60)}" is not a date. Use a Date, or a string such as "2026-01-31" or "2026-01-31T09:00:00Z".`,
  );
};

const isImpossibleDate = (operand: unknown): boolean =>
  typeof operand === "string" && /^\d{4}-\d\d-\d\d/.test(operand) && !isDayText(operand.slice(0, 10));

/** A year or a month sorts before all of its dates, so it is correct where its start is meant. */
const isDateBound = (operator: string, operand: unknown): boolean => {
  if (typeof operand !== "string") return isDate(operand);
  const isStart = operator === "gte" || operator === "lt";
  return isDateText(storedDateText(operand)) || (isStart && /^\d{4}(-0[1-9]|-1[0-2])?$/.test(operand));
};
