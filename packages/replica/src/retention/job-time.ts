export const MINUTE_MS = 60_000;
export const DAY_MS = 86_400_000;

/** How much faster than the monotonic clock the job's time may run to catch up with the wall clock. */
const GAIN_MAX = 0.1;

/**
 * Advances the job's time by `elapsedMs` of the monotonic clock, and moves it towards the wall clock. A wall clock that
 * is more than a day away is ignored, so that a clock that jumps ahead cannot make entries due.
 */
export const advancedTime = (timeMs: number, elapsedMs: number, wallMs: number): number => {
  const expectedMs = timeMs + elapsedMs;
  return isClockDoubtful(expectedMs, wallMs) ? expectedMs : Math.min(wallMs, expectedMs + GAIN_MAX * elapsedMs);
};

export const isClockDoubtful = (timeMs: number, wallMs: number): boolean => Math.abs(wallMs - timeMs) > DAY_MS;
