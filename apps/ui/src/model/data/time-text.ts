import { formatTime, zoneAt } from "../quantity.js";
import type { Reading } from "./reading.js";

const TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?:(:\d\d)(\.\d+)?)?(?: ?(Z|UTC|(?:UTC)?[+-]\d\d:\d\d))?)?$/;

/** Clocks are set back by one of these amounts when daylight saving time ends. */
const CLOCK_CHANGES_MS = [1_800_000, 3_600_000, 7_200_000];

export const browserTimeZone = (): string => new Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Formats a time for an input field. A local time that occurs twice gets its UTC offset. */
export const formatInputTime = (at: string): string =>
  "value" in parseTime(formatTime(at)) ? formatTime(at) : withOffset(at);

/**
 * Parses a time in the displayed format or in ISO 8601. Without a UTC offset, the time is in the browser's time zone. A
 * date alone means the start of that day.
 */
export const parseTime = (text: string): Reading<string> => {
  const [, day, minute, second = ":00", fraction = "", zone] = TIME.exec(text) ?? [];
  const clock = `${minute ?? "00:00"}${second}`;
  const time = new Date(`${day}T${clock}${fraction}${zone === undefined ? "" : zone.replace("UTC", "") || "Z"}`);
  if (day === undefined || Number.isNaN(time.getTime())) return { problem: "Enter a time such as 2026-12-24 18:00." };
  if (!isDay(day)) return { problem: `The day ${day} does not exist. Enter a time such as 2026-12-24 18:00.` };
  const value = time.toISOString();
  if (zone !== undefined || minute === undefined) return { value };
  const isTyped = (at: string): boolean => formatTime(at) === `${day} ${clock}`;
  if (!isTyped(value))
    return { problem: `${text} does not exist in ${browserTimeZone()}. Enter a time such as ${formatTime(value)}.` };
  const repeated = CLOCK_CHANGES_MS.map((ms) => new Date(time.getTime() + ms).toISOString()).find(isTyped);
  if (repeated === undefined) return { value };
  return {
    problem: `${text} occurs twice, because the clocks go back. Enter ${withOffset(value)} or ${withOffset(repeated)}.`,
  };
};

/** Returns whether `text` is an existing day in the form 2026-12-24. `Date` alone would accept 30 February. */
export const isDay = (text: string): boolean =>
  /^\d{4}-\d\d-\d\d$/.test(text) && new Date(`${text}T00:00Z`).toJSON()?.startsWith(text) === true;

const withOffset = (at: string): string => `${formatTime(at)} ${zoneAt(at)}`;
