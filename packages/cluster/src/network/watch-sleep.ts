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
 * After a pause this long, partners begin to time out, so the node should reconnect regardless of what caused the
 * pause.
 */
const STALL_MS_MAX = 30_000;

/**
 * Classifies the time between two consecutive readings.
 *
 * - `slept`: the connections may be dead. Either the uptime shows that the machine slept, or the process did nothing
 *   for a long time. The second case detects sleep on systems whose monotonic clock keeps running.
 * - `stalled`: the process did nothing for a few seconds. A busy machine or a slow disk causes that, and the operating
 *   system keeps the connections alive in the meantime.
 * - `ran`: the process was on time, or it was late because it was working.
 */
export const activityBetween = (before: ActivityReading, now: ActivityReading): "slept" | "stalled" | "ran" => {
  const passedMs = now.monotonicMs - before.monotonicMs;
  if (now.upMs - before.upMs - passedMs >= SLEEP_MS_MIN + ROUNDING_MS) return "slept";
  const lateMs = passedMs - INTERVAL_MS;
  if (lateMs < SLEEP_MS_MIN || now.processorMs - before.processorMs >= lateMs / 4) return "ran";
  return lateMs >= STALL_MS_MAX ? "slept" : "stalled";
};

/**
 * Calls `onWake` after the machine slept, or after a signal suspended this process. Returns a function that stops
 * watching.
 */
export const watchSleep = (onWake: () => void): (() => void) => {
  let before = readActivity();
  let wasStalled = false;
  const check = (isContinued: boolean): void => {
    const now = readActivity();
    const activity = activityBetween(before, now);
    // The overdue timer may fire before the signal is delivered, so a stall detected by the previous check is also
    // considered.
    const isAwakened = activity === "slept" || (isContinued && (wasStalled || activity === "stalled"));
    before = now;
    wasStalled = activity === "stalled" && !isAwakened;
    if (isAwakened) onWake();
  };
  const timer = setInterval(check, INTERVAL_MS, false).unref();
  const onContinue = (): void => check(true);
  if (continueListeners.size === 0) process.on("SIGCONT", tellOfContinue);
  continueListeners.add(onContinue);
  return () => {
    clearInterval(timer);
    continueListeners.delete(onContinue);
    if (continueListeners.size === 0) process.off("SIGCONT", tellOfContinue);
  };
};

/**
 * All nodes in a process share one signal listener, because Node.js prints a warning if there are more than ten
 * listeners.
 */
const continueListeners = new Set<() => void>();

const tellOfContinue = (): void => {
  for (const listener of continueListeners) listener();
};

const readActivity = (): ActivityReading => {
  const { user, system } = process.cpuUsage();
  return { monotonicMs: performance.now(), upMs: uptime() * 1_000, processorMs: (user + system) / 1_000 };
};
