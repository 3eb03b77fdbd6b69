import { setTimeout } from "node:timers/promises";
import type { Clock } from "@concordat/replica";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** A sleep of at most this length only lets other work run. */
const YIELD_MS_MAX = 50;

/** Lets the event loop go round `count` times. */
export const turns = async (count: number): Promise<void> => {
  for (let turn = 0; turn < count; turn += 1) await new Promise(setImmediate);
};

/** Repeats a check until it passes, and throws its last error if the product's background work never gets there. */
export const eventually = async (attempt: () => unknown): Promise<void> => {
  for (let failures = 0; ; failures += 1) {
    try {
      return void (await attempt());
    } catch (error) {
      if (failures === 300) throw error;
      // The thread pool can take longer than any number of turns.
      await (failures < 20 ? turns(failures + 1) : setTimeout(10));
    }
  }
};

/** A sleep that has not ended yet. */
export interface Timer {
  readonly lengthMs: number;
  /** The true time at which a real timer would fire. */
  readonly dueMs: number;
  readonly fire: () => void;
}

/** The clock of one node or device. Its timers fire only on request, so that the steps decide what happens when. */
export class TestClock implements Clock {
  /** How far this clock is ahead of the true time. */
  offsetMs = 0;
  readonly #timers = new Map<() => void, Timer>();

  constructor(private readonly trueTimeMs: () => number) {}

  get nowMs(): number {
    return this.trueTimeMs() + this.offsetMs;
  }

  get timers(): Timer[] {
    return [...this.#timers.values()];
  }

  readonly wallMicros = (): number => this.nowMs * 1_000;

  readonly monotonicMs = (): number => this.trueTimeMs();

  readonly sleep = (ms: number, signal?: AbortSignal): Promise<void> => {
    if (signal?.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      if (ms <= YIELD_MS_MAX) return void setImmediate(resolve);
      const wake = (): void => {
        this.#timers.delete(wake);
        signal?.removeEventListener("abort", wake);
        resolve();
      };
      this.#timers.set(wake, { lengthMs: ms, dueMs: this.trueTimeMs() + ms, fire: wake });
      signal?.addEventListener("abort", wake);
    });
  };

  /** Ends the sleeps whose length is accepted by `isDue`. */
  fire(isDue: (ms: number) => boolean): void {
    for (const { fire, lengthMs } of this.timers) if (isDue(lengthMs)) fire();
  }
}
