import { onAbort } from "./on-abort.js";

/** Notifies listeners of commits and other changes to a database. */
export class CommitSignal {
  readonly #listeners = new Set<() => void>();

  notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  /** Calls `listener` at each notification, until the returned function is called. */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Resolves at the next notification, or when `signal` aborts. */
  next(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    return new Promise((resolve) => {
      const wake = (): void => {
        stop();
        release();
        resolve();
      };
      const stop = this.listen(wake);
      const release = onAbort(signal, wake);
    });
  }
}
