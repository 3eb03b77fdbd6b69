import { TransactionCalls } from "@concordat/replica/portable";

/**
 * Fails a transaction if one of its calls has failed, and the callback has not awaited that call. A browser only logs
 * an unhandled rejection, so the transaction would otherwise be stored without the failed condition or write.
 */
export class CheckedCalls extends TransactionCalls {
  readonly #failures = new Map<Promise<unknown>, unknown>();
  readonly #awaited = new Set<Promise<unknown>>();

  override run<T>(work: () => T | Promise<T>): Promise<T> {
    const result = super.run(work);
    if (this.hasEnded) return result;
    result.catch((error: unknown) => this.#failures.set(result, error));
    const then: Promise<T>["then"] = (onFulfilled, onRejected) => {
      this.#awaited.add(result);
      return result.then(onFulfilled, onRejected);
    };
    // `await` bypasses the `then` of a native promise. The inherited `catch` and `finally` call this `then` too.
    return Object.create(Promise.prototype, Object.getOwnPropertyDescriptors({ then }));
  }

  override end(): void {
    super.end();
    for (const [call, error] of this.#failures) if (!this.#awaited.has(call)) throw error;
  }
}
