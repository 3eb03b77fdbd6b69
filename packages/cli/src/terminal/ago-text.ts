import { formatDuration } from "@concordat/system";

/**
 * Formats an ISO 8601 time as `3 min ago`. A future time, which can come from another node's clock, is treated as the
 * current time.
 */
export const agoText = (at: string, nowMs: number): string =>
  `${formatDuration(Math.max(0, nowMs - Date.parse(at)))} ago`;
