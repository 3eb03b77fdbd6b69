import type { Value } from "@concordat/crdt";
import { dateAt, dateOf, type GivenDate, isDateText, storedDateText } from "../api/date-value.js";
import { ReplicaError } from "../api/replica-error.js";

export const PERIODS = ["day", "week", "month"] as const;

export type Period = (typeof PERIODS)[number];

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** The length of "2026-01-31T23", the part of a stored date that names its hour. */
const HOUR_LENGTH = 13;

/**
 * Returns a function that names the calendar period of a stored date in a time zone: "2026-01-31" for a day, the date
 * of its Monday for a week, and "2026-01" for a month.
 *
 * @throws ReplicaError `invalid_argument` for an unknown time zone. The returned function throws it for a value that is
 * not an ISO 8601 date.
 */
export const periodNamer = (period: Period, timeZone: string): ((value: Value) => string) => {
  const offsetAt = offsetReader(timeZone);
  const nameAt = (ms: number, offsetMs = offsetAt(ms)): string => {
    const local = dateAt(ms + offsetMs);
    const daysBack = period === "week" ? (local.getUTCDay() + 6) % 7 : 0;
    const [day = ""] = dateAt(local.getTime() - daysBack * DAY_MS)
      .toISOString()
      .split("T");
    return period === "month" ? day.slice(0, -3) : day;
  };
  // Asking for an offset is slow. Most hours lie within one period, and nearly all have one offset.
  const hours = new Map<string, { readonly name?: string; readonly offsetMs?: number }>();
  const describe = (hour: string) => {
    const start = msOf(`${hour}:00:00.000Z`);
    const [offsetMs, end] = [offsetAt(start), start + HOUR_MS - 1];
    if (offsetAt(end) !== offsetMs) return {};
    const name = nameAt(start, offsetMs);
    return name === nameAt(end, offsetMs) ? { name } : { offsetMs };
  };
  return (value) => {
    const stored = isDateText(value) ? (value as string) : normalized(value, period);
    const hour = stored.slice(0, HOUR_LENGTH);
    const known = hours.get(hour) ?? describe(hour);
    hours.set(hour, known);
    return known.name ?? nameAt(msOf(stored), known.offsetMs);
  };
};

/** An attribute without a declared type may hold dates in other ISO 8601 forms, or values that are not dates. */
const normalized = (value: Value, period: Period): string => {
  // A day without a time belongs to no time zone, so converting it could move it to another day.
  const text = typeof value === "string" && value.includes("T") ? storedDateText(value) : "";
  if (isDateText(text)) return text;
  const printed = typeof value === "string" ? JSON.stringify(value.slice(0, 60)) : `a value of type ${typeof value}`;
  throw new ReplicaError(
    "invalid_argument",
    `Cannot group by ${period}, because ${printed} is not a date with a time and an offset, such as "2026-01-31T09:00Z". Exclude such entries with a filter.`,
  );
};

const msOf = (stored: string): number => (dateOf(stored) as GivenDate).getTime();

const offsetReader = (timeZone: string): ((ms: number) => number) => {
  if (timeZone === "UTC") return () => 0;
  const format = offsetFormat(timeZone);
  return (ms) => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT(?:(.)(\d+):(\d+)(?::(\d+))?)?/.exec(format.format(ms)) ?? [];
    return (sign === "+" ? 1_000 : -1_000) * (3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
  };
};

const offsetFormat = (timeZone: string): Intl.DateTimeFormat => {
  try {
    return new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  } catch (cause) {
    const message = `Unknown time zone ${JSON.stringify(timeZone)}. Use an IANA name, such as "Europe/Zurich".`;
    throw new ReplicaError("invalid_argument", message, { cause });
  }
};
