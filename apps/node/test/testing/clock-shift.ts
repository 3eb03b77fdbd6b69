import { AsyncLocalStorage } from "node:async_hooks";
import { onTestFinished } from "vitest";

/**
 * Returns an environment that shortens a daemon's timers of 30 seconds or more, such as its timeouts for silent
 * partners.
 */
export const shortDeadlines = (divisor: number): Readonly<Record<string, string>> => {
  const shorten = `const later = setTimeout;
    globalThis.setTimeout = (call, ms, ...rest) => later(call, ms >= 30_000 ? ms / ${divisor} : ms, ...rest);`;
  return { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(shorten)}` };
};

/** Advances the clock until the end of the test, for this process and all nodes and commands that run in it. */
export const advanceClock = (ms: number): void => {
  const { now } = Date;
  Date.now = () => now() + ms;
  onTestFinished(() => {
    Date.now = now;
  });
};

/** An adjustable clock for one or more nodes in this process. It can be changed while they run. */
export class MovableClock {
  constructor(public secondsAhead: number) {}

  /** Runs `start` with this clock. All asynchronous work that `start` begins uses this clock too. */
  run<T>(start: () => T): T {
    return clocks.run(this, start);
  }
}

const clocks = new AsyncLocalStorage<MovableClock>();
const systemNow = Date.now;
Date.now = () => systemNow() + (clocks.getStore()?.secondsAhead ?? 0) * 1_000;
