import type { Clock } from "../api/ports.js";
import { onAbort } from "./on-abort.js";

/** Shared, since an abort without a reason creates an error each time. */
const ENDED = new DOMException("The operation has finished or was cancelled.", "AbortError");

/** A signal that aborts with any of its sources, until it is released. */
export class AbortScope {
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;
  readonly #releases: (() => void)[] = [];

  constructor(sources: readonly (AbortSignal | undefined)[]) {
    for (const source of sources) if (source) this.#releases.push(onAbort(source, () => this.abort()));
  }

  /** Releases it, too. */
  abort(): void {
    this.#controller.abort(ENDED);
    this.release();
  }

  /** Removes the listeners on its sources. */
  release(): void {
    for (const release of this.#releases.splice(0)) release();
  }
}

/** Resolves when `waiting` does, after `ms` milliseconds, or when `signal` aborts. */
export const within = async (
  clock: Clock,
  ms: number,
  signal: AbortSignal,
  waiting: Promise<unknown>,
): Promise<void> => {
  const scope = new AbortScope([signal]);
  await Promise.race([waiting, clock.sleep(ms, scope.signal)]);
  scope.abort();
};

/**
 * A generator that `return` ends also while a reader waits for its next value. By itself, a generator finishes that
 * `next` first, and there may never be another value.
 */
export const endedByReturn = <T>(follow: (returned: AbortSignal) => AsyncGenerator<T>): AsyncGenerator<T> => {
  const scope = new AbortScope([]);
  const generator = follow(scope.signal);
  const end = generator.return.bind(generator);
  generator.return = (value) => {
    scope.abort();
    return end(value);
  };
  return generator;
};
