import { parseDuration } from "@concordat/config";
import { usageError } from "./usage-error.js";

/** The help text that explains the accepted time formats. */
export const TIME_HELP = 'Give a local time (10:00 or "2026-01-31 10:00"), an ISO 8601 time, or an age such as 2h.';

const WITH_ZONE = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/i;
const LOCAL = /^(?:(\d{4})-(\d\d)-(\d\d)[T ])?(\d\d?):(\d\d)(?::(\d\d))?$/;
const DATE = /^\d{4}-\d\d-\d\d$/;
/** Clocks are set back by one of these amounts when daylight saving time ends. */
const CLOCK_CHANGES_MS = [1_800_000, 3_600_000];

/**
 * Converts the value of a time option to RFC 3339. A time of day means today, and a date means midnight at the start of
 * that day.
 *
 * @throws CommandError if the time is malformed, does not exist, occurs twice, or is a local time in the future.
 */
export const typedTime = (option: string, text: string, now: Date): string => {
  if (WITH_ZONE.test(text)) return text;
  const age = parseDuration(text);
  if (age.ok) return new Date(Math.max(0, now.getTime() - age.ms)).toISOString();
  const match = LOCAL.exec(DATE.test(text) ? `${text} 00:00` : text);
  if (match === null) throw usageError(`${option} must be a time, but got ${JSON.stringify(text)}.`, TIME_HELP);

  const defaults = [...fieldsOf(now).slice(0, 3), 0, 0, 0];
  const fields = defaults.map((value, index) => Number(match[index + 1] ?? value)) as Fields;
  const [year, month, ...rest] = fields;
  const time = new Date(year, month - 1, ...rest);
  const hasFields = (ms: number): boolean => fieldsOf(new Date(ms)).join() === fields.join();
  if (!hasFields(time.getTime())) throw usageError(`${option} ${text} does not exist in the local time zone.`);
  if (CLOCK_CHANGES_MS.some((ms) => hasFields(time.getTime() + ms)))
    throw usageError(
      `${option} ${text} occurs twice, because daylight saving time ends then.`,
      `Give the time with its zone. The first occurrence is ${time.toISOString()}.`,
    );
  if (time > now)
    throw usageError(
      `${option} ${text} is in the future.`,
      'For an earlier day, add the date, as in "2026-01-31 10:00".',
    );
  return time.toISOString();
};

/**
 * Converts the value of an option that ends a period to RFC 3339. For a local time, the period extends to the end of
 * the given second, minute or day, because commands print times without fractions of a second.
 *
 * @throws CommandError as `typedTime` does.
 */
export const typedEndTime = (option: string, text: string, now: Date): string => {
  const start = typedTime(option, text, now);
  const [isDate, local] = [DATE.test(text), LOCAL.exec(text)];
  if (!isDate && local === null) return start;
  const next = new Date(start);
  if (isDate) next.setHours(24, 0, 0, 0);
  else next.setTime(next.getTime() + (local?.[6] === undefined ? 60_000 : 1_000));
  return new Date(next.getTime() - 1).toISOString().replace("Z", "999Z");
};

type Fields = [year: number, month: number, day: number, hours: number, minutes: number, seconds: number];

const fieldsOf = (time: Date): Fields => [
  time.getFullYear(),
  time.getMonth() + 1,
  time.getDate(),
  time.getHours(),
  time.getMinutes(),
  time.getSeconds(),
];

/** Formats a time in a local format that `typedTime` accepts. The date is omitted if it is today. */
export const shortTimeText = (iso: string, now: Date): string => {
  const textsOf = (time: Date): string[] => fieldsOf(time).map((field) => String(field).padStart(2, "0"));
  const dateOf = (time: Date): string => textsOf(time).slice(0, 3).join("-");
  const time = new Date(iso);
  const clock = textsOf(time).slice(3).join(":");
  return dateOf(time) === dateOf(now) ? clock : `${dateOf(time)} ${clock}`;
};
