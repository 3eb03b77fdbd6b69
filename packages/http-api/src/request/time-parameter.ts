import { invalidParameter } from "./query-parameters.js";

const RFC_3339 = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/i;

/** The end of the error message for a time that `parseTime` rejects. */
export const TIME_EXPECTED = "must be a time with a time zone, such as 2026-01-31T10:00:00Z";

/**
 * Converts an RFC 3339 time to microseconds since the Unix epoch. Returns `undefined` if the time is malformed, does
 * not exist, or is outside the range of timestamps.
 */
export const parseTime = (text: string): number | undefined => {
  const [, date, time, fraction = "", zone = ""] = RFC_3339.exec(text) ?? [];
  const utcMs = Date.parse(`${date}T${time}Z`);
  // `Date.parse` accepts February 30, and rolls it over into March.
  if (Number.isNaN(utcMs) || !new Date(utcMs).toISOString().startsWith(`${date}T${time}`)) return undefined;
  const micros =
    Date.parse(`${date}T${time}${zone.toUpperCase()}`) * 1_000 + Number(fraction.padEnd(6, "0").slice(0, 6));
  return Number.isSafeInteger(micros) && micros >= 0 ? micros : undefined;
};

/** Parses the time in the query parameter `name`. Throws the problem `invalid_parameter` if it is malformed. */
export const timeParameter = (name: string, text: string): { readonly ts: number } => {
  const ts = parseTime(text);
  if (ts !== undefined) return { ts };
  const hint = text.includes(" ") ? " In a URL, write + as %2B." : "";
  throw invalidParameter(`${name} ${TIME_EXPECTED}, but got ${JSON.stringify(text.slice(0, 60))}.${hint}`);
};
