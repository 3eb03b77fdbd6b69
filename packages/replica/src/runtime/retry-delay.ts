import type { LiveSettings } from "../api/live-settings.js";
import type { Random } from "../api/ports.js";
import { REPLICA_LIMITS } from "./replica-limits.js";

interface RetryContext {
  readonly live: () => Pick<LiveSettings, "pollIntervalMs">;
  readonly random: Pick<Random, "fraction">;
}

export interface RetryBounds {
  readonly firstMs: number;
  readonly longestMs: number;
}

/**
 * Returns an exponential backoff delay, which is capped at the poll interval by default. Random jitter between 50 and
 * 100 percent keeps partners from retrying at the same time.
 */
export const retryDelayMs = (failures: number, { live, random }: RetryContext, bounds?: RetryBounds): number => {
  const doubledMs = (bounds?.firstMs ?? REPLICA_LIMITS.retryBaseMs) * 2 ** Math.min(failures - 1, 30);
  return Math.min(bounds?.longestMs ?? live().pollIntervalMs, doubledMs) * (0.5 + random.fraction() / 2);
};
