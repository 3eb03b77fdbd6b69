import { readdirSync, readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import os from "node:os";
import timers from "node:timers/promises";
import { onTestFinished } from "vitest";

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60 * SECOND_MS;
export const HOUR_MS = 60 * MINUTE_MS;

/** Timers are rounded up, so that those of many nodes fire in the same step. Long timers are rounded more coarsely. */
const STEP_MS = { short: 10, long: 500 } as const;
const POLL_MS = { least: 500, most: 15 * SECOND_MS } as const;

const real = { setTimeout, clearTimeout };

/**
 * The clocks and timers of this process. The time stands still while the process has work to do, and then jumps to the
 * next timer. A busy machine therefore causes no timeout, and an idle minute costs only the work of its timers.
 *
 * Every node must run in this process, because another process would appear to be idle.
 */
export class SimulatedTime {
  #elapsedMs = 0;
  #isRunning = true;
  readonly #timersByDueMs = new Map<number, Set<Timer>>();

  /** Replaces the clocks and timers until the end of the test. */
  static start(): SimulatedTime {
    const time = new SimulatedTime();
    const restore = time.#install();
    const running = time.#run();
    onTestFinished(async () => {
      time.#isRunning = false;
      await running;
      restore();
    });
    return time;
  }

  /** Lets `ms` pass, with every timer that is due in the meantime. */
  pass(ms: number): Promise<void> {
    return new Promise((resolve) => void new Timer(this, ms, resolve));
  }

  /** Moves the clocks forward at once, as if the machine had been suspended. */
  skip(ms: number): void {
    this.#elapsedMs += ms;
  }

  /** Lets time pass until `findProblems` returns nothing. Throws the first problems if some remain after `withinMs`. */
  async untilNone(
    findProblems: () => Promise<readonly string[]> | readonly string[],
    withinMs = 5 * MINUTE_MS,
  ): Promise<void> {
    for (const startMs = this.#elapsedMs; ;) {
      const problems = await findProblems();
      if (problems.length === 0) return;
      const waitedMs = this.#elapsedMs - startMs;
      if (waitedMs >= withinMs)
        throw new Error(
          `${problems.length} problems remain after ${waitedMs / SECOND_MS} simulated seconds:\n${problems.slice(0, 5).join("\n")}`,
        );
      await this.pass(Math.min(POLL_MS.most, Math.max(POLL_MS.least, waitedMs / 2)));
    }
  }

  /** Adds a timer to the queue, and returns the set from which it must be deleted to cancel it. */
  schedule(timer: Timer, delayMs: number): Set<Timer> {
    const stepMs = delayMs < SECOND_MS ? STEP_MS.short : STEP_MS.long;
    const dueMs = Math.ceil((this.#elapsedMs + Math.max(1, delayMs)) / stepMs) * stepMs;
    const due = this.#timersByDueMs.get(dueMs) ?? new Set();
    this.#timersByDueMs.set(dueMs, due);
    return due.add(timer);
  }

  async #run(): Promise<void> {
    while (this.#isRunning) if (await isIdle()) this.#fireNext();
  }

  #fireNext(): void {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [dueMs, due] of this.#timersByDueMs) {
      if (due.size === 0) this.#timersByDueMs.delete(dueMs);
      else nextMs = Math.min(nextMs, dueMs);
    }
    const due = this.#timersByDueMs.get(nextMs);
    if (due === undefined) return;
    this.#timersByDueMs.delete(nextMs);
    this.#elapsedMs = Math.max(this.#elapsedMs, nextMs);
    // An earlier callback may cancel a later timer of the same step.
    for (const timer of due) setImmediate(() => due.has(timer) && timer.fire());
  }

  /** Returns a function that puts the real clocks and timers back. */
  #install(): () => void {
    // OpenSSL reads the real clock, and rejects a certificate that was created in the future.
    const wallMs = Date.now() - 24 * HOUR_MS;
    const [monotonicMs, upSeconds] = [Math.ceil(performance.now()), os.uptime()];
    const starter =
      (isRepeated: boolean) =>
      (call: (...args: unknown[]) => void, ms = 0, ...args: unknown[]): Timer =>
        new Timer(this, ms, () => call(...args), isRepeated);
    const clear = (timer: Timer | NodeJS.Timeout | undefined): void =>
      timer instanceof Timer ? timer.cancel() : real.clearTimeout(timer);
    const undos = [
      replace(Date, { now: () => wallMs + this.#elapsedMs }),
      replace(performance, { now: () => monotonicMs + this.#elapsedMs }),
      replace(os, { uptime: () => upSeconds + this.#elapsedMs / SECOND_MS }),
      replace(globalThis, { setTimeout: starter(false), clearTimeout: clear }),
      replace(globalThis, { setInterval: starter(true), clearInterval: clear }),
      replace(timers, { setTimeout: abortableSleep }),
      replace(AbortSignal, { timeout: timeoutSignal }),
    ];
    syncBuiltinESMExports();
    return () => {
      for (const undo of undos) undo();
      syncBuiltinESMExports();
    };
  }
}

/** Stands in for the `Timeout` of Node.js. */
class Timer {
  #queue: Set<Timer>;

  constructor(
    private readonly time: SimulatedTime,
    private readonly delayMs: number,
    private readonly call: () => void,
    private readonly isRepeated = false,
  ) {
    this.#queue = time.schedule(this, delayMs);
  }

  fire(): void {
    if (this.isRepeated) this.refresh();
    this.call();
  }

  cancel(): void {
    this.#queue.delete(this);
  }

  refresh(): this {
    this.cancel();
    this.#queue = this.time.schedule(this, this.delayMs);
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

/** Assigns `properties` to `target`, and returns a function that undoes the assignment. */
const replace = (target: object, properties: object): (() => void) => {
  const originals = Object.fromEntries(Object.keys(properties).map((name) => [name, Reflect.get(target, name)]));
  Object.assign(target, properties);
  return () => void Object.assign(target, originals);
};

const abortableSleep = <T>(ms: number, value: T, { signal }: { readonly signal?: AbortSignal } = {}): Promise<T> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const onAbort = (): void => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener("abort", onAbort);
      resolve(value);
    }, ms);
    signal?.addEventListener("abort", onAbort, { once: true });
  });

const timeoutSignal = (ms: number): AbortSignal => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new DOMException("The operation timed out.", "TimeoutError")), ms);
  return controller.signal;
};

/** Watches this process for a millisecond, and returns whether it had nothing to do. */
const isIdle = async (): Promise<boolean> => {
  const before = performance.eventLoopUtilization();
  await new Promise((resolve) => real.setTimeout(resolve, 1));
  const { active, idle } = performance.eventLoopUtilization(before);
  return active < idle && !hasBusyThread();
};

/** Returns whether another thread of this process is running, or is waiting for a core or for the disk. */
const hasBusyThread = (): boolean =>
  readdirSync("/proc/self/task").some((thread) => {
    if (Number(thread) === process.pid) return false;
    try {
      return /\) [RD] /.test(readFileSync(`/proc/self/task/${thread}/stat`, "latin1"));
    } catch {
      // The thread has just ended.
      return false;
    }
  });
