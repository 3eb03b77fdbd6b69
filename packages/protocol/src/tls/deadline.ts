/**
 * The slowest transfer rate that keeps a connection open, in bytes per second. A socket delivers whole TLS records of
 * 16 KiB, so a slower link is indistinguishable from a silent link within the default frame timeout.
 */
export const BYTES_PER_SECOND_MIN = 500;

/**
 * A timeout that transferred bytes postpone. Each byte adds the time that it takes at the minimum rate, but the
 * deadline is never more than `timeoutMs` away. It therefore expires after that much silence, or once the transfer has
 * fallen that far behind the minimum rate.
 */
export class Deadline {
  #timer: NodeJS.Timeout;
  #dueAtMs: number;
  /** Whether the most recent bytes were too few to restore the whole timeout. */
  #isTooSlow = false;

  constructor(
    private readonly timeoutMs: number,
    private readonly onExpired: (isTooSlow: boolean) => void,
  ) {
    this.#dueAtMs = performance.now() + timeoutMs;
    this.#timer = this.#startTimer(timeoutMs);
  }

  observeProgress(bytes: number): void {
    const earnedAtMs = this.#dueAtMs + (bytes * 1_000) / BYTES_PER_SECOND_MIN;
    this.#dueAtMs = Math.min(earnedAtMs, performance.now() + this.timeoutMs);
    this.#isTooSlow = this.#dueAtMs === earnedAtMs;
  }

  restart(): void {
    this.observeProgress(Number.POSITIVE_INFINITY);
  }

  cancel(): void {
    clearTimeout(this.#timer);
  }

  /** The timer is replaced only when it fires, because a fast link reports progress thousands of times per second. */
  #startTimer(delayMs: number): NodeJS.Timeout {
    const dueAtMs = this.#dueAtMs;
    return setTimeout(() => {
      const leftMs = this.#dueAtMs - performance.now();
      if (this.#dueAtMs > dueAtMs && leftMs >= 1) this.#timer = this.#startTimer(leftMs);
      else this.onExpired(this.#isTooSlow);
    }, delayMs);
  }
}
