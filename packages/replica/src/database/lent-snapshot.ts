import type { Snapshot } from "@concordat/storage";
import type { Clock } from "../api/ports.js";
import { ReplicaError } from "../api/replica-error.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";

/**
 * A snapshot for a reader outside of the replica. Closed if the reader pauses too long, since the store keeps all
 * overwritten rows meanwhile.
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

  /** Call it for each read. @throws ReplicaError `read_expired`. */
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
