import type { LagJson } from "@concordat/http-api/json";
import { formatCount, formatDuration } from "./quantity.js";

/** Returns the age of the oldest missing change, or an upper bound on it. Returns `null` if the lag is unknown. */
export const lagMsOf = (lag: LagJson | undefined): number | null => {
  if (lag === undefined) return null;
  return 1_000 * (isBound(lag) ? lag.secondsMax : lag.seconds);
};

/** Formats a lag, for example `0 s`, `3.2 s, ≤ 12 changes`, or `≤ 2 h` if the partner has been silent for two hours. */
export const lagText = (lag: LagJson | undefined): string => {
  if (lag === undefined) return "unknown";
  const duration = formatDuration(lagMsOf(lag) ?? 0);
  return isBound(lag) ? `≤ ${duration}` : duration + changesText(lag.changes);
};

export const behindText = (behind: { readonly seconds: number; readonly changes: number } | undefined): string =>
  behind === undefined ? "unknown" : formatDuration(behind.seconds * 1_000) + changesText(behind.changes);

/**
 * Returns true if the lag is only an upper bound. This is the case when no change is known to be missing, but the
 * partner has not been heard from recently.
 */
const isBound = (lag: LagJson): lag is LagJson & { readonly secondsMax: number } =>
  lag.changes === undefined && lag.seconds === 0 && lag.secondsMax !== undefined;

const changesText = (changes: number | undefined): string =>
  changes ? `, ≤ ${formatCount(changes)} ${changes === 1 ? "change" : "changes"}` : "";
