import { ReplicaError } from "../api/replica-error.js";

/** The writer's turn: one writer at a time, in the order of the calls. Reads need no turn. */
export class Turn {
  isTransacting = false;
  #last: Promise<unknown> = Promise.resolve();

  /** Runs `work` after all earlier calls. Errors reach only its own caller. Rejects with a `deadlock`. */
  run<T>(work: () => Promise<T>): Promise<T> {
    const deadlock = this.deadlock();
    if (deadlock) return Promise.reject(deadlock);
    const mine = this.#last.then(work);
    this.#last = mine.catch(() => undefined);
    return mine;
  }

  /** The error for a call inside a transaction that would wait for that transaction. */
  deadlock(): ReplicaError | undefined {
    if (!this.isTransacting || !isCalledInTransaction()) return undefined;
    return new ReplicaError(
      "invalid_change",
      "Cannot call the replica inside a transaction, because the call would wait for that transaction forever. Use the transaction object, as in transact((tx) => tx.create(…)), or make the call after the transaction.",
    );
  }
}

/**
 * The name of the function that awaits a program's transaction. Every call within the transaction has it in its stack,
 * even after an `await`. As a property name it survives minifiers.
 */
export const TRANSACTION_FRAME = "concordat transaction";

/**
 * Takes some microseconds. `AsyncLocalStorage` would slow down every promise of the process threefold on Node.js 20 and
 * 22.
 */
const isCalledInTransaction = (): boolean => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = Number.POSITIVE_INFINITY;
  const { stack = "" } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack.includes(TRANSACTION_FRAME);
};
