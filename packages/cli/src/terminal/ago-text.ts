import { formatDuration } from "@concordat/system";

/** Formats an ISO 8601 time as `3 min ago`. A time in the future, from another node's clock, counts as now. */
export const agoText = (at: string, nowMs: number): string =>
  `${formatDuration(Math.max(0, nowMs - Date.parse(at)))} ago`;
