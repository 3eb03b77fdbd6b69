import type { Config } from "@concordat/config";
import { DEFAULT_THRESHOLDS, type Thresholds } from "@concordat/http-api/json";

/**
 * Derives the health thresholds from the configuration. A link may lag by four poll intervals, or by five seconds if
 * that is longer.
 */
export const thresholdsOf = ({ replication }: Config): Thresholds => {
  if (replication === undefined) return DEFAULT_THRESHOLDS;
  const { taskPollIntervalMs, maxClockSkewMs } = replication;
  const behindSeconds = Math.max(5, (4 * taskPollIntervalMs) / 1_000);
  return {
    behindSeconds,
    silentSeconds: 60 + behindSeconds,
    clockDriftSeconds: maxClockSkewMs / 10_000,
    clockSkewSeconds: maxClockSkewMs / 1_000,
  };
};
