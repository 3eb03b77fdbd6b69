import type { Value } from "@concordat/crdt";
import { dateAt, dateOf, type GivenDate, instantText, isDateText, isDayText } from "../api/date-value.js";
import { ReplicaError } from "../api/replica-error.js";
import { offsetReader } from "../api/time-zone.js";

export const PERIODS = ["hour", "day", "week", "month", "quarter", "year"] as const;

export type Period = (typeof PERIODS)[number];

/** @throws ReplicaError `invalid_argument`. */
export const expectPeriod = (given: unknown): void => {
  if (PERIODS.includes(given as Period)) return;
  const message = `"per" must be one of ${PERIODS.join(", ")}, but got ${JSON.stringify(given)?.slice(0, 60)}.`;
  throw new ReplicaError("invalid_argument", message);
};

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** The length of "2026-01-31T23", which is the prefix of a stored date up to and including the hour. */
const HOUR_LENGTH = 13;

/**
 * Returns a function that maps a value to the name of its calendar period. An instant is first converted to `timeZone`.
 * A day, or a timestamp without an offset, is not converted, so its period is the same in every time zone.
 *
 * @throws ReplicaError `invalid_argument` for an unknown period or time zone. The returned function throws it for a
 * value that is neither a day nor a timestamp.
 */
export const periodNamer = (period: Period, timeZone: string): ((value: Value) => string) => {
  expectPeriod(period);
  const offsetAt = offsetReader(timeZone);
  const nameAt = (ms: number, offsetMs = offsetAt(ms)): string => periodName(period, ms + offsetMs);
  // Looking up a time zone offset is slow, so cache by hour. Most hours lie within one period, and nearly all have a
  // single offset.
  const hours = new Map<string, { readonly name?: string; readonly offsetMs?: number }>();
  const describe = (hour: string) => {
    const start = msOf(`${hour}:00:00.000Z`);
    const [offsetMs, end] = [offsetAt(start), start + HOUR_MS - 1];
    if (offsetAt(end) !== offsetMs) return {};
    const name = nameAt(start, offsetMs);
    return name === nameAt(end, offsetMs) ? { name } : { offsetMs };
  };
  const ofInstant = (stored: string): string => {
    const hour = stored.slice(0, HOUR_LENGTH);
    const known = hours.get(hour) ?? describe(hour);
    hours.set(hour, known);
    return known.name ?? nameAt(msOf(stored), known.offsetMs);
  };
  return (value) => {
    if (isDateText(value)) return ofInstant(value as string);
    const [, day, time, hours, minutes = "00"] = (typeof value === "string" && TIMESTAMP.exec(value)) || [];
    const local = instantText(`${day}T${time ?? "00:00"}Z`);
    const instant = hours && instantText(`${day}T${time}${hours === "Z" ? hours : `${hours}:${minutes}`}`);
    // Validate the day explicitly, because JavaScript would interpret 30 February as a day in March.
    if (!local || !isDayText(day) || (hours && !instant))
      throw cannotGroup(period, value, 'is not a day or a timestamp, such as "2026-01-31" or "2026-01-31T09:00Z"');
    if (time === undefined && period === "hour") throw cannotGroup(period, value, "is a day without a time");
    return instant ? ofInstant(instant) : periodName(period, msOf(local));
  };
};

/** Matches a day, or a timestamp in ISO 8601 or SQL format. Captures the day, the time and the offset. */
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?)(?: ?(Z$|[+-]\d\d)(?::?(\d\d))?)?)?$/;

/**
 * Returns the name of the period that contains a local time. The time is given in milliseconds as if it were in UTC.
 */
const periodName = (period: Period, localMs: number): string => {
  const daysBack = period === "week" ? (dateAt(localMs).getUTCDay() + 6) % 7 : 0;
  const start = dateAt(localMs - daysBack * DAY_MS);
  const [day = "", time = ""] = start.toISOString().split("T");
  if (period === "hour") return `${day}T${time.slice(0, 2)}`;
  if (period === "day" || period === "week") return day;
  if (period === "month") return day.slice(0, -3);
  const year = day.slice(0, -6);
  return period === "year" ? year : `${year}-Q${1 + Math.floor(start.getUTCMonth() / 3)}`;
};

const cannotGroup = (period: Period, value: Value, problem: string): ReplicaError => {
  const printed = typeof value === "string" ? JSON.stringify(value.slice(0, 60)) : `a value of type ${typeof value}`;
  const message = `Cannot group by ${period}, because ${printed} ${problem}. Exclude such entries with a filter.`;
  return new ReplicaError("invalid_argument", message);
};

const msOf = (stored: string): number => (dateOf(stored) as GivenDate).getTime();
