import type { WaitOptions } from "./reading.js";

/** The local writes that no full node has acknowledged. They are lost if this node's disk is lost. */
export interface UnsentWrites {
  /** The number of entries that have unacknowledged writes. An entry that was written several times is counted once. */
  readonly entries: number;
  /**
   * The oldest last-write time among the entries with unacknowledged writes, in microseconds since the Unix epoch. It
   * is `undefined` if `entries` is 0.
   */
  readonly sinceMicros: number | undefined;
}

/** Options for `Replica.waitUntilSent`. */
export interface WaitUntilSentOptions extends WaitOptions {
  /**
   * Identifies the write to wait for. Pass the value that `Replica.token()` returned after that write. By default, the
   * call waits for all writes made so far. A write that this node has lost does not count as sent.
   */
  readonly token?: string | undefined;
}
