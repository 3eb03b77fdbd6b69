import type { LiveSettings } from "../api/live-settings.js";
import type { Random } from "../api/ports.js";
import { REPLICA_LIMITS } from "./replica-limits.js";

interface RetryContext {
  readonly live: () => Pick<LiveSettings, "pollIntervalMs">;
  readonly random: Pick<Random, "fraction">;
}

/**
 * Returns an exponential backoff delay, capped at the poll interval. Random jitter between 50 and 100 percent keeps
 * partners from retrying at the same time.
 */
export const retryDelayMs = (failures: number, { live, random }: RetryContext): number => {
  const doubledMs = REPLICA_LIMITS.retryBaseMs * 2 ** Math.min(failures - 1, 30);
  return Math.min(live().pollIntervalMs, doubledMs) * (0.5 + random.fraction() / 2);
};
