import type { Overview } from "@concordat/cli";

/** The time span of the charts. */
export const CHART_WINDOW_MS = 5 * 60_000;

/** The number of entries that this node received from its partners between two polls. */
export interface ActivitySample {
  readonly atMs: number;
  readonly entriesPerSecond: number;
}

/** The samples of the last five minutes, oldest first. */
export type Activity = readonly ActivitySample[];

/** Adds a sample for the interval between two overviews, and drops the samples that are too old for the chart. */
export const withActivity = (activity: Activity, before: Overview | undefined, now: Overview): Activity => {
  if (before === undefined) return activity;
  const atMs = Date.parse(now.at);
  const seconds = (atMs - Date.parse(before.at)) / 1_000;
  // If the node's clock was set back, the earlier samples are in the future.
  if (seconds <= 0) return activity.filter((sample) => sample.atMs <= atMs);
  const applied = new Map(before.status.partners.map(({ origin, entriesApplied }) => [origin, entriesApplied]));
  // A partner's counter resets to 0 when the daemon restarts.
  const entries = now.status.partners.reduce(
    (sum, { origin, entriesApplied }) => sum + Math.max(0, entriesApplied - (applied.get(origin) ?? 0)),
    0,
  );
  const kept = activity.filter((sample) => sample.atMs > atMs - CHART_WINDOW_MS);
  return [...kept, { atMs, entriesPerSecond: entries / seconds }];
};
