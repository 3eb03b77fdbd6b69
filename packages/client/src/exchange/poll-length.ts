import { PROTOCOL_LIMITS } from "../api/messages.js";

/** A request that fails sooner than this was not ended by a proxy's timeout. */
const TIMEOUT_MS_MIN = 500;

/** The full length is tried again after this many responses, because the interruption may have had another cause. */
const SHORTENED_POLLS = 100;

/** Keeps long polls shorter than the timeout of a proxy. */
export class PollLength {
  waitMsMax: number = PROTOCOL_LIMITS.waitMsMax;
  /** How long the previous request lasted, if it was a long poll that was interrupted. */
  #interruptedAfterMs: number | undefined;
  #pollsLeft = 0;

  /**
   * Records a failed request, and returns whether a proxy may have ended it for being idle. The next request does not
   * wait for changes, and so shows whether the server is reachable.
   */
  observeFailure(waitMs: number, elapsedMs: number): boolean {
    const mayBeTimeout = waitMs > 0 && elapsedMs >= TIMEOUT_MS_MIN;
    this.#interruptedAfterMs = mayBeTimeout ? Math.min(elapsedMs, waitMs) : undefined;
    return mayBeTimeout;
  }

  observeResponse(): void {
    if (this.#interruptedAfterMs !== undefined) {
      this.waitMsMax = Math.ceil(0.75 * Math.max(this.#interruptedAfterMs, TIMEOUT_MS_MIN));
      this.#pollsLeft = SHORTENED_POLLS;
      this.#interruptedAfterMs = undefined;
    } else if (this.#pollsLeft > 0) this.#pollsLeft -= 1;
    else this.waitMsMax = PROTOCOL_LIMITS.waitMsMax;
  }
}
