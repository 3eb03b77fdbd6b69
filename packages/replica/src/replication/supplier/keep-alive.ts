import type { Clock } from "../../api/ports.js";
import { within } from "../../runtime/abort-scope.js";

/** Two intervals can pass before `Begin`. Even after `siteCopyWaitMs`, that is within the consumer's timeout. */
export const KEEP_ALIVE_MS = 2_000;

/**
 * Decides when a stream must send a chunk even if it has nothing to deliver. The chunk keeps the consumer from timing
 * out. If the consumer is gone, sending the chunk fails, which ends the supplier's work.
 */
export class KeepAlive {
  #dueAtMs: number;

  /** @param signal aborts when this node closes the connection. */
  constructor(
    private readonly clock: Clock,
    private readonly signal: AbortSignal,
  ) {
    this.#dueAtMs = clock.monotonicMs() + KEEP_ALIVE_MS;
  }

  /** Returns true once per interval. Throws if the signal has aborted. */
  takeTurn(): boolean {
    this.signal.throwIfAborted();
    const nowMs = this.clock.monotonicMs();
    if (nowMs < this.#dueAtMs) return false;
    this.#dueAtMs = nowMs + KEEP_ALIVE_MS;
    return true;
  }

  /** Waits for `work` for at most one interval, and returns whether `work` is still running. */
  async isRunning(work: Promise<void>): Promise<boolean> {
    let isRunning = true;
    const onEnded = (): void => {
      isRunning = false;
    };
    await within(this.clock, KEEP_ALIVE_MS, this.signal, work.then(onEnded, onEnded));
    this.signal.throwIfAborted();
    return isRunning;
  }
}
