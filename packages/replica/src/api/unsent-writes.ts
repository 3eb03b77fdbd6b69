import type { WaitOptions } from "./reading.js";

/** The local writes that no full node has acknowledged. They are lost if this node's disk is lost. */
export interface UnsentWrites {
  /** The number of entries that have such a write. An entry that was written several times counts once. */
  readonly entries: number;
  /**
   * The time of the last write to the least recently written of these entries, in microseconds since the Unix epoch. It
   * is `undefined` if `entries` is 0.
   */
  readonly sinceMicros: number | undefined;
}

/** The options of `Replica.waitUntilSent`. */
export interface WaitUntilSentOptions extends WaitOptions {
  /** The value of `Replica.token()` after the write to wait for. The default is every write made so far. */
  readonly token?: string | undefined;
}

/** The result of `Replica.waitUntilSent`. After a timeout, the writes are still stored locally and are sent later. */
export type SentOutcome = { readonly kind: "sent" } | { readonly kind: "timeout" };
