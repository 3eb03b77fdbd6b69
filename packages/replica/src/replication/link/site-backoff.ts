import type { ReplicaContext } from "../../database/replica-context.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";

/** Most failures end sooner than this, and are retried at the normal rate. */
const GRACE_MS = 60_000;

/** The longest delay. It leaves time for a link to recover within ten minutes. */
const DELAY_MS_MAX = 480_000;

/** A short poll interval also shortens the longest delay. At the default interval, both limits are equal. */
const POLL_INTERVALS_MAX = 32;

/** If the free disk space grows by this much, a failed commit is worth retrying. */
const FREED_BYTES_MIN = 64 * 1024;

/**
 * Slows down the retries between a site and a full node while their outcome stays the same. Every retry costs a TLS
 * handshake, and a site's connection is often metered.
 */
export class SiteBackoff {
  #lasting: { readonly outcome: string; readonly sinceMs: number } | undefined;

  constructor(private readonly context: Pick<ReplicaContext, "clock" | "live">) {}

  /**
   * Records an attempt's outcome, and returns the minimum delay before the next attempt.
   *
   * @param outcome `undefined` if there is no reason to back off.
   */
  delayMsAfter(outcome: string | undefined): number {
    const { clock, live } = this.context;
    const nowMs = clock.monotonicMs();
    if (outcome !== this.#lasting?.outcome) this.#lasting = outcome ? { outcome, sinceMs: nowMs } : undefined;
    const lastedMs = nowMs - (this.#lasting?.sinceMs ?? nowMs);
    return lastedMs < GRACE_MS ? 0 : Math.min(lastedMs, DELAY_MS_MAX, POLL_INTERVALS_MAX * live().pollIntervalMs);
  }

  reset(): void {
    this.#lasting = undefined;
  }
}

/**
 * Returns a function that checks whether this node's clock, settings, schema or database has changed since this call.
 * Such a change may be the remedy for a failure. With `watchesDisk`, freed disk space also counts.
 */
export const watchRemedies = async (
  { clock, database, live }: ReplicaContext,
  watchesDisk: boolean,
): Promise<() => Promise<boolean>> => {
  const read = async () => {
    const objects = [database(), database().rules, live()];
    const clockOffsetMicros = clock.wallMicros() - clock.monotonicMs() * 1_000;
    const { store } = database();
    const space = watchesDisk ? await store.room?.().catch(() => undefined) : undefined;
    return { objects, clockOffsetMicros, freeBytes: (space?.diskBytes ?? 0) + (space?.reusableBytes ?? 0) };
  };
  const before = await read();
  return async () => {
    const now = await read();
    return (
      now.objects.some((object, at) => object !== before.objects[at]) ||
      Math.abs(now.clockOffsetMicros - before.clockOffsetMicros) > REPLICA_LIMITS.clockErrorMicrosMax ||
      now.freeBytes - before.freeBytes >= FREED_BYTES_MIN
    );
  };
};
