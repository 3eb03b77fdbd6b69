import { formatTime } from "../quantity.js";

/** A span of time from `start` up to but excluding `end`, both in ISO 8601. */
export interface Period {
  readonly start: string;
  readonly end: string;
}

const LOCAL_TIME = /^(\d{4}-\d\d-\d\d)(?: (\d\d:\d\d)(:\d\d)?)?$/;

/**
 * Parses a time such as `2026-03-05` or `2026-03-05 09:15` in the browser's time zone, and returns the whole day,
 * minute or second that it denotes. Returns `undefined` for any other string, and for a day that does not exist.
 */
export const periodOf = (text: string): Period | undefined => {
  const [, day, minute, second] = LOCAL_TIME.exec(text) ?? [];
  const start = new Date(`${day}T${minute ?? "00:00"}${second ?? ""}`);
  if (day === undefined || Number.isNaN(start.getTime()) || !formatTime(start.toISOString()).startsWith(day))
    return undefined;
  const end = new Date(start.getTime() + (second === undefined ? 60_000 : 1_000));
  // A day has 23 or 25 hours when the clocks change.
  if (minute === undefined) end.setHours(24, 0, 0, 0);
  return { start: start.toISOString(), end: end.toISOString() };
};

export const isDay = (text: string): boolean => !text.includes(" ") && periodOf(text) !== undefined;
