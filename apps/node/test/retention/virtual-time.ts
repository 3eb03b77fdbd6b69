import { setImmediate as nextTurn } from "node:timers/promises";
import type { Clock } from "@concordat/replica";

export const DAY_MS = 86_400_000;

/** The true time of a simulated cluster, and the timers of its nodes. */
export class VirtualTime {
  nowMs = Date.UTC(2026, 0);
  readonly #timers = new Set<{ readonly atMs: number; readonly end: () => void }>();

  /** Returns a clock whose wall time is ahead by `skewMs`. */
  clock(): Clock & { skewMs: number } {
    const clock = {
      skewMs: 0,
      wallMicros: () => (this.nowMs + clock.skewMs) * 1_000,
      monotonicMs: () => this.nowMs,
      sleep: (ms: number, signal?: AbortSignal) => this.#sleep(ms, signal),
    };
    return clock;
  }

  /** Advances the time in steps, and lets the nodes work after each step. */
  async pass(...stepsMs: number[]): Promise<void> {
    for (const ms of stepsMs) {
      this.nowMs += ms;
      for (const timer of [...this.#timers]) if (timer.atMs <= this.nowMs) timer.end();
      for (let turn = 0; turn < 6; turn += 1) await nextTurn();
    }
  }

  /** Advances the time until `promise` has settled. */
  async drive<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    for (let turn = 0; !isSettled; turn += 1) {
      if (turn > 1_000) throw new Error("The call did not finish.");
      await this.pass(turn === 0 ? 0 : 300);
    }
    return promise;
  }

  #sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal?.aborted) return resolve();
      const end = (): void => {
        this.#timers.delete(timer);
        signal?.removeEventListener("abort", end);
        resolve();
      };
      const timer = { atMs: this.nowMs + ms, end };
      this.#timers.add(timer);
      signal?.addEventListener("abort", end);
    });
  }
}
