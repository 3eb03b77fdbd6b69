import { ReplicaError } from "../api/replica-error.js";
import { dayProblem } from "../api/value-type.js";

/**
 * Matches a prefix of YYYY-MM-DD, optionally followed by a sentinel such as "~". A number may be out of range. A single
 * digit that starts no month or day, as in "2026-2", lacks its leading zero and is not a prefix.
 */
const PREFIX = /^(?:\d{0,4}|\d{4}-(?:[01]?|\d\d(?:-(?:[0-3]?|\d\dT?))?))(?:([^\d\s])\1*)?$/u;

/** Matches a timestamp in ISO 8601 or SQL format. Captures the day and the time. */
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)[T ](\d[\d:.]*) ?(?:Z|UTC|[+-][\d:]+)?$/i;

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
  const isBound = ["gt", "gte", "lt", "lte"].includes(operator);
  if (!isBound || (typeof operand === "string" && (PREFIX.test(operand) || TIMESTAMP.test(operand)))) return;
  throw new ReplicaError(
    "invalid_argument",
    `Invalid condition on ${JSON.stringify(attribute)}: The value ${dayProblem(operand as string)}.`,
  );
};
