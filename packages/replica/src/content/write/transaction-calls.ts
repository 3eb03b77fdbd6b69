import { ReplicaError } from "../../api/replica-error.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";

/** How often a transaction is looked at in the time for which it may be idle. */
export const LOOKS = 4;

/** The calls of a transaction, which are possible until it ends. */
export class TransactionCalls {
  hasEnded = false;
  #running = 0;
  /** Since the last call. */
  #idleLooks = 0;

  /** @throws ReplicaError `invalid_change` after the end. */
  async run<T>(work: () => T | Promise<T>): Promise<T> {
    if (this.hasEnded)
      throw new ReplicaError("invalid_change", "The transaction has already ended. Start a new transaction.");
    this.#running += 1;
    try {
      return await work();
    } finally {
      this.#running -= 1;
      this.#idleLooks = 0;
    }
  }

  /** @throws ReplicaError `invalid_change` if one is still running. */
  end(): void {
    this.hasEnded = true;
    if (this.#running > 0)
      throw new ReplicaError(
        "invalid_change",
        "The transaction callback returned before its operations had finished. Await every operation.",
      );
  }

  /**
   * Ends a transaction that waits for something else, such as a service that never answers, since all later writes and
   * `close` wait for it. One that keeps working may take as long as it likes.
   */
  look(giveUp: (error: ReplicaError) => void): void {
    if (this.#running > 0) return;
    this.#idleLooks += 1;
    if (this.#idleLooks <= LOOKS) return;
    this.hasEnded = true;
    const message = `Transaction rolled back: it waited ${REPLICA_LIMITS.idleTransactionMsMax / 1_000} s on something outside the database while holding the write lock. Do network calls and other slow work before calling transact().`;
    giveUp(new ReplicaError("invalid_change", message));
  }
}
