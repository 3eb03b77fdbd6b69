import type { Clock } from "../api/ports.js";
import { ReplicaError } from "../api/replica-error.js";
import { onAbort } from "./on-abort.js";
import { systemClock } from "./system-ports.js";

/** A clock that runs in real time, and that a test can move forward. */
export interface TestClock extends Clock {
  /**
   * Lets `ms` milliseconds pass at once. The timers that become due fire asynchronously.
   *
   * @throws ReplicaError `invalid_argument` if `ms` is negative or not finite.
   */
  advance(ms: number): void;
}

/**
 * Creates a clock with which a test can let days pass. Give the same clock to every replica in the test.
 *
 * @example
 * ```ts
 * import { memoryStorage, openReplica, testClock } from "concordat";
 *
 * const clock = testClock();
 * const db = await openReplica({ storage: memoryStorage(), clock });
 * clock.advance(14 * 86_400_000);
 * await db.close();
 * ```
 */
export const testClock = (): TestClock => {
  const sleepers = new Set<AbortController>();
  let skippedMs = 0;
  const monotonicMs = (): number => systemClock.monotonicMs() + skippedMs;
  return {
    wallMicros: () => systemClock.wallMicros() + Math.round(skippedMs * 1_000),
    monotonicMs,
    sleep: async (ms, signal, isIdle) => {
      const untilMs = monotonicMs() + ms;
      do {
        const skip = new AbortController();
        sleepers.add(skip);
        const release = signal && onAbort(signal, () => skip.abort());
        await systemClock.sleep(Math.max(untilMs - monotonicMs(), 0), skip.signal, isIdle);
        release?.();
        sleepers.delete(skip);
      } while (!signal?.aborted && monotonicMs() < untilMs);
    },
    advance: (ms) => {
      if (!Number.isFinite(ms) || ms < 0)
        throw new ReplicaError("invalid_argument", `A clock cannot advance by ${ms}. Pass a number of milliseconds.`);
      skippedMs += ms;
      for (const skip of sleepers) skip.abort();
    },
  };
};
