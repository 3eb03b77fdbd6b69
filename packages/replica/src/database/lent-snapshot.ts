import type { Snapshot } from "@concordat/storage";
import type { Clock } from "../api/ports.js";
import { ReplicaError } from "../api/replica-error.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/**
 * A snapshot held by a reader outside the replica. The snapshot is closed if the reader pauses for too long, because
 * the store has to retain all overwritten rows while a snapshot is open.
 */
export class LentSnapshot {
  readonly #returned = new AbortController();
  #isRead = false;
  #isOver = false;

  constructor(
    readonly snapshot: Snapshot,
    private readonly clock: Clock,
  ) {
    void this.#watch();
  }

  /**
   * Keeps the snapshot open. Call this method for each read.
   *
   * @throws ReplicaError `read_expired` if the snapshot has already been closed.
   */
  renew(): void {
    this.#isRead = true;
    if (!this.#isOver) return;
    throw new ReplicaError(
      "read_expired",
      `The read expired after ${REPLICA_LIMITS.readerIdleMsMax / 60_000} minutes of inactivity, because an open snapshot makes the database grow. Start again, and read without long pauses.`,
    );
  }

  async close(): Promise<void> {
    this.#returned.abort();
    await this.snapshot.close();
  }

  async #watch(): Promise<void> {
    const { signal } = this.#returned;
    do {
      this.#isRead = false;
      await this.clock.sleep(REPLICA_LIMITS.readerIdleMsMax, signal, true);
      if (signal.aborted) return;
    } while (this.#isRead);
    this.#isOver = true;
    await this.snapshot.close();
  }
}
