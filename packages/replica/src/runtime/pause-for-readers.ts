import type { Clock } from "../api/ports.js";
import { REPLICA_LIMITS } from "./replica-limits.js";

/** Counts reads, so that long-running tasks can decide whether to pause for readers. */
export interface Readers {
  reads: number;
}

/** Pauses a long-running task between steps while readers are active. */
export class PauseForReaders {
  /** Whether there were recent reads at the last pause. */
  isRead = false;
  #reads: number;
  /** Until this monotonic time, readers are assumed to be active. */
  #untilMs = 0;

  constructor(private readonly readers: Readers) {
    this.#reads = readers.reads;
  }

  async take(clock: Clock, signal: AbortSignal): Promise<void> {
    const nowMs = clock.monotonicMs();
    if (this.readers.reads > this.#reads) this.#untilMs = nowMs + REPLICA_LIMITS.readerActiveMs;
    this.#reads = this.readers.reads;
    this.isRead = nowMs < this.#untilMs;
    if (this.isRead) await clock.sleep(REPLICA_LIMITS.restForReadersMs, signal);
  }
}
