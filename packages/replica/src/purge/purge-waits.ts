import type { LiveSettings } from "../api/live-settings.js";
import type { ReplicaStatus } from "../api/replica-status.js";
import type { SupplierState } from "../database/supplier-state.js";

/** The time that a new or restored node has to reach its partners before a wait is overdue. */
const FIRST_PULL_MS_MAX = 86_400_000;

type WaitSettings = Pick<LiveSettings, "changelogMaxAgeMs" | "clockSkewMaxMs">;

/**
 * Returns the time, in microseconds, up to which this node has pulled the writes of all `suppliers`. No write that
 * loses to a removal from before that time can still arrive from them.
 */
export const pulledThroughMicros = (suppliers: readonly SupplierState[], settings: WaitSettings): number => {
  // The pulls are timed by this node's clock, whereas the writes were stamped by other clocks.
  const marginMs = Math.min(settings.clockSkewMaxMs, settings.changelogMaxAgeMs);
  return Math.max(0, Math.min(...suppliers.map(({ settledAtMs }) => settledAtMs)) - marginMs) * 1_000;
};

/** Lists the suppliers that are disconnected or behind, the longest wait first. */
export const describePurgeWaits = (
  suppliers: readonly SupplierState[],
  { changelogMaxAgeMs }: WaitSettings,
  nowMs: number,
): NonNullable<ReplicaStatus["purgeWaitsFor"]> =>
  suppliers
    .filter(({ isAwaited }) => isAwaited)
    .map(({ origin, settledAtMs, sinceMs }) => {
      const delaysPurge = nowMs - settledAtMs > changelogMaxAgeMs;
      const isOverdue = delaysPurge && nowMs - sinceMs > Math.min(FIRST_PULL_MS_MAX, changelogMaxAgeMs);
      return { origin, sinceMs, isOverdue };
    })
    .sort((one, other) => one.sinceMs - other.sinceMs);
