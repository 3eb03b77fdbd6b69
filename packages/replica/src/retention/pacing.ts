import type { Clock } from "../api/ports.js";

/** How long the job works without a rest. */
const WORK_MS = 2;
/** The job rests this many times as long as it has worked, so it uses at most a fifth of the node's time. */
const REST_FACTOR = 4;
const REST_MS_MAX = 1_000;

/**
 * Returns a function to call between steps. The function rests when a rest is due, and throws once `signal` aborts.
 *
 * @internal
 */
export const pacing = (clock: Clock, signal?: AbortSignal): (() => Promise<void>) => {
  let restedMs = clock.monotonicMs();
  return async () => {
    const workedMs = clock.monotonicMs() - restedMs;
    if (workedMs >= WORK_MS) {
      await clock.sleep(Math.min(REST_FACTOR * workedMs, REST_MS_MAX), signal);
      restedMs = clock.monotonicMs();
    }
    signal?.throwIfAborted();
  };
};
