import { parseTime } from "./time-text.js";

/** A span of time from `start` up to but excluding `end`, both in ISO 8601. */
export interface Period {
  readonly start: string;
  readonly end: string;
}

const LOCAL_TIME = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d)(:\d\d)?(?: UTC\S*)?)?$/;

/**
 * Parses a time such as `2026-03-05` or `2026-03-05 09:15` in the browser's time zone, and returns the whole day,
 * minute or second that it denotes. Returns `undefined` for any other string, and for a time that `parseTime` rejects.
 */
export const periodOf = (text: string): Period | undefined => {
  const [, day, minute, second] = LOCAL_TIME.exec(text) ?? [];
  const reading = parseTime(text);
  if (day === undefined || "problem" in reading) return undefined;
  const start = new Date(reading.value);
  const end = new Date(start.getTime() + (second === undefined ? 60_000 : 1_000));
  // A day has 23 or 25 hours when the clocks change.
  if (minute === undefined) end.setHours(24, 0, 0, 0);
  return { start: start.toISOString(), end: end.toISOString() };
};
