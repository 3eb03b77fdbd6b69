const UNITS = [
  ["day", 86_400],
  ["hour", 3_600],
  ["minute", 60],
  ["second", 1],
] as const;

/**
 * Formats a duration as a rounded number, such as `90 minutes` or `30 days`. It uses the largest unit for which the
 * value is at least two.
 */
export const durationText = (micros: number): string => {
  const seconds = Math.round(Math.abs(micros) / 1_000_000);
  const [name, size] = UNITS.find(([, unitSeconds]) => seconds >= 2 * unitSeconds) ?? (["second", 1] as const);
  const count = Math.round(seconds / size);
  return `${count} ${name}${count === 1 ? "" : "s"}`;
};
