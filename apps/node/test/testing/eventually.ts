import { setTimeout as sleep } from "node:timers/promises";

/**
 * The bounds of the polling interval. Polling starts fast to catch quick results, and slows down to leave CPU time for
 * the nodes.
 */
const INTERVAL_MS = { least: 10, most: 250 } as const;
/**
 * The next delay is at least this fraction of the time waited so far. The delay is also at least `OF_LOOK` times the
 * duration of the last poll.
 */
const OF_WAITED = 1 / 5;
const OF_LOOK = 2;

/**
 * Polls `read` until a value matches `accepts`. After the deadline, rejects with an error that includes the last value.
 */
export const eventually = async <T>(
  read: () => Promise<T> | T,
  accepts: (value: T) => boolean,
  deadlineMs = 100_000,
): Promise<T> => {
  const sinceMs = performance.now();
  for (;;) {
    const lookedAtMs = performance.now();
    const value = await read();
    if (accepts(value)) return value;
    const nowMs = performance.now();
    const waitedMs = nowMs - sinceMs;
    if (waitedMs > deadlineMs)
      throw new Error(`Timed out after ${deadlineMs} ms. The last value was ${JSON.stringify(value)}`);
    const pauseMs = Math.max(INTERVAL_MS.least, waitedMs * OF_WAITED, (nowMs - lookedAtMs) * OF_LOOK);
    await sleep(Math.min(INTERVAL_MS.most, pauseMs));
  }
};
