import type { OnReadOpts } from "node:net";

/** The size of a TLS record, which is the most that a socket delivers at a time. */
const READ_BYTES_MAX = 16 << 10;

/**
 * Reads all data from an outgoing connection into one reused buffer. With `data` events, each read would allocate a
 * buffer, which doubles the garbage collector's work. No data is missed, because the channel starts listening when the
 * handshake ends, and no data arrives before then.
 */
export class ReceivedBytes {
  #listener: (bytes: Uint8Array) => void = () => {};

  /** The `onread` option to pass to `tls.connect`. */
  readonly onread: OnReadOpts = {
    buffer: new Uint8Array(READ_BYTES_MAX),
    callback: (count, buffer) => {
      this.#listener(buffer.subarray(0, count));
      return true;
    },
  };

  /** Sets the listener for received data. The listener must not keep a reference to the bytes. */
  listen(listener: (bytes: Uint8Array) => void): void {
    this.#listener = listener;
  }
}
