import { onAbort } from "./on-abort.js";

/** A first-in, first-out semaphore with cancellable waits. */
export class Turns {
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(countMax: number) {
    this.#free = countMax;
  }

  /** Acquires a permit, and returns a function that releases it. Returns `undefined` if `signal` aborts first. */
  async take(signal: AbortSignal): Promise<(() => void) | undefined> {
    if (this.#free > 0) this.#free -= 1;
    else if (!(await this.#handedOver(signal))) return undefined;
    return () => {
      const [next] = this.#waiting;
      if (next) next();
      else this.#free += 1;
    };
  }

  #handedOver(signal: AbortSignal): Promise<boolean> {
    if (signal.aborted) return Promise.resolve(false);
    return new Promise((resolve) => {
      const settle = (hasTurn: boolean): void => {
        this.#waiting.delete(begin);
        release();
        resolve(hasTurn);
      };
      const begin = (): void => settle(true);
      const release = onAbort(signal, () => settle(false));
      this.#waiting.add(begin);
    });
  }
}
