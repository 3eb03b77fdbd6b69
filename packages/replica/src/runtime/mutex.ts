import { ReplicaError } from "../api/replica-error.js";

/** A first-in, first-out mutex. */
export class PlainMutex {
  #last: Promise<unknown> = Promise.resolve();

  /** Runs `work` after all earlier calls have finished. An error in `work` does not affect other callers. */
  run<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#last.then(work);
    this.#last = mine.catch(() => undefined);
    return mine;
  }
}

/**
 * A mutex that rejects a call immediately if waiting would deadlock. It is mainly used as the replica's write lock.
 * Ordinary reads do not acquire that lock.
 */
export class Mutex extends PlainMutex {
  isTransacting = false;

  /** @param onLocked called whenever the lock has been taken, before the work starts. */
  constructor(private readonly onLocked?: () => void) {
    super();
  }

  override run<T>(work: () => Promise<T>): Promise<T> {
    const deadlock = this.deadlock();
    if (deadlock) return Promise.reject(deadlock);
    return super.run(() => {
      this.onLocked?.();
      return work();
    });
  }

  /** Returns an error if the caller is inside the transaction that holds the lock, and would therefore wait forever. */
  deadlock(): ReplicaError | undefined {
    if (!this.isTransacting || !isCalledInTransaction()) return undefined;
    return new ReplicaError(
      "invalid_change",
      "Cannot call the replica inside a transaction, because the call would wait for that transaction forever. Use the transaction object, as in transact((tx) => tx.create(…)), or make the call after the transaction.",
    );
  }
}

/**
 * The name of the function that awaits an application's transaction callback. This name appears in the stack trace of
 * every call that the callback makes, even after an `await`. It is a property name so that minifiers preserve it.
 */
export const TRANSACTION_FRAME = "concordat transaction";

/**
 * Inspects the stack trace, which takes a few microseconds. `AsyncLocalStorage` would also match a call from a timer
 * that the transaction has only started, although such a call causes no deadlock.
 */
const isCalledInTransaction = (): boolean => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Number.POSITIVE_INFINITY;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.includes(TRANSACTION_FRAME);
};
