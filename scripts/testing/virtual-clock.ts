import { setImmediate } from "node:timers/promises";

/** In-memory nodes and clients finish their work within this many turns of the event loop. */
const SETTLING_TURNS = 6;

interface Timer {
  readonly dueMs: number;
  readonly wake: () => void;
}

/** A clock on which every backoff and timeout has its real length, but no test has to wait for it. */
export class VirtualClock {
  readonly #timers: Timer[] = [];

  constructor(public nowMs: number) {}

  readonly wallMicros = (): number => this.nowMs * 1_000;

  readonly monotonicMs = (): number => this.nowMs;

  readonly sleep = (ms: number, signal?: AbortSignal): Promise<void> =>
    new Promise((resolve) => {
      if (signal?.aborted) return resolve();
      const wake = (): void => {
        this.#timers.splice(this.#timers.indexOf(timer), 1);
        signal?.removeEventListener("abort", wake);
        resolve();
      };
      const timer = { dueMs: this.nowMs + Math.ceil(ms), wake };
      this.#timers.splice(this.#timers.findLastIndex(({ dueMs }) => dueMs <= timer.dueMs) + 1, 0, timer);
      signal?.addEventListener("abort", wake);
    });

  /** Lets up to `ms` pass, until `isDone`. Returns how much time has passed. */
  async pass(ms: number, isDone = (): boolean => false): Promise<number> {
    const startMs = this.nowMs;
    for (;;) {
      for (let turn = 0; turn < SETTLING_TURNS; turn += 1) await setImmediate();
      if (isDone()) return this.nowMs - startMs;
      const [next] = this.#timers;
      if (next === undefined || next.dueMs > startMs + ms) break;
      this.nowMs = Math.max(this.nowMs, next.dueMs);
      next.wake();
    }
    this.nowMs = startMs + ms;
    return ms;
  }

  /** Lets time pass until `work` has settled, for at most an hour. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    work.then(settle, settle);
    await this.pass(3_600_000, () => isSettled);
    return work;
  }
}
