import type { Clock } from "../api/ports.js";

/** A clock that advances only when a test advances it. */
export interface ManualClock extends Clock {
  /** The wall clock, in microseconds since the Unix epoch. A test can make it jump or stand still. */
  micros: number;
  /** The remaining time of each pending `sleep` call, in milliseconds, in call order. */
  readonly sleepsMs: readonly number[];
  /** Advances the wall clock and the monotonic clock, and resolves the `sleep` calls that are due. */
  advance(ms: number): void;
}

interface Sleeper {
  readonly untilMs: number;
  readonly wake: () => void;
}

export const manualClock = (micros = 1_700_000_000_000_000): ManualClock => {
  const sleepers = new Set<Sleeper>();
  let monotonicMs = 0;
  return {
    micros,
    wallMicros() {
      return this.micros;
    },
    monotonicMs: () => monotonicMs,
    get sleepsMs() {
      return [...sleepers].map(({ untilMs }) => untilMs - monotonicMs);
    },
    sleep: (ms, signal) =>
      new Promise((resolve) => {
        if (signal?.aborted) return resolve();
        const wake = (): void => {
          sleepers.delete(sleeper);
          signal?.removeEventListener("abort", wake);
          resolve();
        };
        const sleeper = { untilMs: monotonicMs + ms, wake };
        sleepers.add(sleeper);
        signal?.addEventListener("abort", wake);
      }),
    advance(ms) {
      monotonicMs += ms;
      this.micros += Math.round(ms * 1_000);
      for (const sleeper of [...sleepers]) if (sleeper.untilMs <= monotonicMs) sleeper.wake();
    },
  };
};
