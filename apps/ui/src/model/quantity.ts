import { localTimeText } from "@concordat/replica/text";

const COUNT = new Intl.NumberFormat("en-US");

/** Formats a count with thousands separators, for example `138,398`. */
export const formatCount = (count: number): string => COUNT.format(count);

/** Formats a number of entries, for example `1 entry` or `2 entries`. */
export const formatEntries = (count: number): string => `${formatCount(count)} ${count === 1 ? "entry" : "entries"}`;

const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"] as const;

/** Formats a size in binary units, for example `58.3 MiB`. */
export const formatBytes = (bytes: number): string => {
  const power = bytes < 1 ? 0 : Math.min(BYTE_UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${BYTE_UNITS[power]}`;
};

/**
 * Formats a duration in a single unit, with tenths below ten seconds: `0 s`, `0.4 s`, `12 s`, `3 min`, `5 h`, `12 d`.
 */
export const formatDuration = (ms: number): string => {
  const seconds = Math.max(0, ms) / 1_000;
  if (seconds < 0.05) return "0 s";
  if (seconds < 9.95) return `${seconds.toFixed(1)} s`;
  if (seconds < 60) return `${Math.floor(seconds)} s`;
  if (seconds < 3_600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 86_400) return `${Math.floor(seconds / 3_600)} h`;
  return `${formatCount(Math.floor(seconds / 86_400))} d`;
};

/** Formats the time since `at`, for example `12 s ago`. Returns `now` for less than a second. */
export const formatAge = (at: string, nowMs: number): string => {
  const ageMs = nowMs - Date.parse(at);
  return ageMs < 1_000 ? "now" : `${formatDuration(Math.max(ageMs, 1_000)).replace(/\.\d/, "")} ago`;
};

const DAY_AND_HOUR_CHARACTERS = 19;

const localText = (at: string): string => localTimeText(Date.parse(at) * 1_000);

/** Formats a time in the browser's time zone, for example `2026-11-27 14:03:21`. */
export const formatTime = (at: string): string => localText(at).slice(0, DAY_AND_HOUR_CHARACTERS);

/** Returns the browser's UTC offset at the given time, for example `UTC+01:00`. */
export const zoneAt = (at: string): string => localText(at).slice(DAY_AND_HOUR_CHARACTERS + 1);

/** Returns the latest of the given ISO 8601 timestamps. */
export const latestOf = (times: readonly (string | undefined)[]): string | undefined =>
  times
    .filter((at) => at !== undefined)
    .sort((one, other) => Date.parse(one) - Date.parse(other))
    .at(-1);
