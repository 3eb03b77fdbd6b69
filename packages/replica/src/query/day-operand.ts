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

const BOUNDS: readonly string[] = ["gt", "gte", "lt", "lte"];

/** Returns the day of a timestamp at midnight, or `undefined` for any other value. */
export const dayOfMidnight = (operand: unknown): string | undefined => {
  const [, day, time = ""] = (typeof operand === "string" && TIMESTAMP.exec(operand)) || [];
  return /[1-9]/.test(time) ? undefined : day;
};

/**
 * Rejects a range bound that would select the wrong days, because days are compared as strings.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectDayBound = (attribute: string, operator: string, operand: unknown): void => {
  if (!BOUNDS.includes(operator) || (typeof operand === "string" && (PREFIX.test(operand) || TIMESTAMP.test(operand))))
    return;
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
  if (BOUNDS.includes(operator) ? isDateBound(operator, operand) : !isImpossibleDate(operand)) return;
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
