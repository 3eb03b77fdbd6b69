import type { Clock } from "../api/ports.js";
import { onAbort } from "./on-abort.js";

/** A shared abort reason. Aborting without a reason would create a new error each time. */
const ENDED = new DOMException("The operation has finished or was cancelled.", "AbortError");

/** Provides a signal that aborts when any of its source signals does, until the scope is released. */
export class AbortScope {
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;
  readonly #releases: (() => void)[] = [];

  constructor(sources: readonly (AbortSignal | undefined)[]) {
    for (const source of sources) if (source) this.#releases.push(onAbort(source, () => this.abort()));
  }

  /** Aborts the signal, and releases the scope. */
  abort(): void {
    this.#controller.abort(ENDED);
    this.release();
  }

  /** Removes the listeners from the source signals. */
  release(): void {
    for (const release of this.#releases.splice(0)) release();
  }
}

/**
 * Resolves when `waiting` resolves, when `ms` milliseconds have passed, or when `signal` aborts, whichever comes first.
 */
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
 * Creates a generator whose `return` takes effect even while a reader is waiting for the next value. A plain generator
 * would finish the pending `next` first, which may never happen.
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
