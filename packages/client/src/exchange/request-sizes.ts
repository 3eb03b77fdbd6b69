import { PROTOCOL_LIMITS, type SyncResponse } from "../api/messages.js";

const USUAL_BYTES = 1_000_000;

/** A size that takes four seconds at 32 kbit/s. */
export const SMALL_BYTES = 16_000;

/** Adapts the size of requests and responses to what the connection can carry. */
export class RequestSizes {
  /** The size limit for each direction. At 0, a response confirms writes but has no entries. */
  bytesMax: number = USUAL_BYTES;
  writesMax: number = PROTOCOL_LIMITS.writesMax;
  #bytesCeiling = USUAL_BYTES;
  #writesCeiling: number = PROTOCOL_LIMITS.writesMax;
  /** The number of entries that remained after the previous page. */
  #remaining = Number.POSITIVE_INFINITY;

  observeResponse({ more, parts, rejected, remaining = 0 }: SyncResponse): void {
    if (more === undefined) {
      this.#bytesCeiling = USUAL_BYTES;
      this.#remaining = Number.POSITIVE_INFINITY;
    } else if (parts.length > 0) {
      // A download would never end if the entries changed faster than the pages deliver them.
      if (remaining >= this.#remaining)
        this.#bytesCeiling = Math.min(2 * this.#bytesCeiling, PROTOCOL_LIMITS.pageBytesMax);
      this.#remaining = remaining;
    }
    this.bytesMax = Math.min(Math.max(2 * this.bytesMax, SMALL_BYTES), this.#bytesCeiling);
    // Rejections come in series, and the server ignores the transactions after a rejected one. The batch of two is the
    // empty transaction that replaces the rejected one, and the next transaction.
    this.writesMax = Math.min(rejected ? 2 : 2 * this.writesMax, this.#writesCeiling);
  }

  /** Records a failure that a smaller request or response might have avoided. */
  observeFailure(): void {
    this.bytesMax = this.bytesMax < SMALL_BYTES ? 0 : Math.floor(this.bytesMax / 4);
  }

  /** Records that a proxy has rejected a request with this many transactions as too large. */
  observeTooMany(writes: number): void {
    this.#writesCeiling = Math.ceil(writes / 2);
    this.writesMax = this.#writesCeiling;
  }
}
