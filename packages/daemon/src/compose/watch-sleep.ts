import { uptime } from "node:os";

export interface ActivityReading {
  /** The monotonic clock, which pauses while the machine sleeps but keeps running while only the process is stopped. */
  readonly monotonicMs: number;
  /** The system uptime, which includes time spent asleep and has a resolution of one second. */
  readonly upMs: number;
  /** The CPU time that this process has used. */
  readonly processorMs: number;
}

const INTERVAL_MS = 1_000;
const SLEEP_MS_MIN = 1_500;
const ROUNDING_MS = 2_000;

/**
 * Returns whether the process was suspended between two consecutive readings. A busy process is also late, but it uses
 * CPU time in the meantime.
 */
export const hasSlept = (before: ActivityReading, now: ActivityReading): boolean => {
  const passedMs = Math.max(now.monotonicMs - before.monotonicMs, now.upMs - before.upMs - ROUNDING_MS);
  const lateMs = passedMs - INTERVAL_MS;
  return lateMs >= SLEEP_MS_MIN && now.processorMs - before.processorMs < lateMs / 4;
};

/** Calls `onWake` after the machine or this process was suspended. Returns a function that stops watching. */
export const watchSleep = (onWake: () => void): (() => void) => {
  let before = readActivity();
  const timer = setInterval(() => {
    const now = readActivity();
    if (hasSlept(before, now)) onWake();
    before = now;
  }, INTERVAL_MS);
  timer.unref();
  return () => clearInterval(timer);
};

const readActivity = (): ActivityReading => {
  const { user, system } = process.cpuUsage();
  return { monotonicMs: performance.now(), upMs: uptime() * 1_000, processorMs: (user + system) / 1_000 };
};
