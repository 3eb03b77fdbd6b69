const unitMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};

/** Durations are limited to 100 years, so that adding one to a timestamp loses no precision. */
const durationMsMax = 36_500 * 86_400_000;

/** The result of `parseDuration`: the duration in milliseconds, or the reason why it is invalid. */
export type DurationResult =
  { readonly ok: true; readonly ms: number } | { readonly ok: false; readonly reason: string };

/**
 * Formats an integer number of milliseconds in the largest unit (up to days) that gives a whole number, for example
 * `7d`.
 *
 * @internal
 */
export const formatDuration = (ms: number): string => {
  const [unit, factor] = Object.entries(unitMs)
    .filter(([name, each]) => name !== "w" && ms % each === 0)
    .reduce((best, next) => (next[1] > best[1] ? next : best));
  return `${ms / factor}${unit}`;
};

/**
 * Parses a duration such as `"7d"`. The unit is ms, s, m or min (minutes), h, d or w. The result is at least 1 ms.
 *
 * @internal
 */
export const parseDuration = (text: string): DurationResult => {
  const [, digits, unit] = /^(\d{1,15}(?:\.\d{1,6})?) ?([a-z]+)$/.exec(text) ?? [];
  const factor = unit === undefined || !Object.hasOwn(unitMs, unit) ? undefined : unitMs[unit];
  if (digits === undefined || factor === undefined) {
    return { ok: false, reason: "expected a number and a unit (ms, s, m for minutes, h, d or w)" };
  }
  const ms = Math.round(Number(digits) * factor);
  if (ms < 1) return { ok: false, reason: "the minimum is 1ms" };
  return ms > durationMsMax ? { ok: false, reason: "the maximum is 100 years" } : { ok: true, ms };
};

/** Parses a period that can be long, such as how long data is kept. `m` is rejected, because it could mean months. */
export const parseLifetime = (text: string): DurationResult =>
  /\d ?m$/.test(text)
    ? { ok: false, reason: '"m" could mean minutes or months. Write minutes as "min", and months in days' }
    : parseDuration(text);
