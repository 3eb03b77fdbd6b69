import type { DestinationStream } from "pino";

const HELD_BYTES_MAX = 1 << 20;
const TRY_AGAIN_MS = 1_000;

/**
 * Writes each log line synchronously, so that the last line before an exit is not lost. If the disk is full or the
 * reader is slow or gone, lines are buffered up to a limit and retried, and the node keeps running.
 *
 * @param write behaves like `writeSync`, returning the number of bytes written or throwing
 */
export const patientOutput = (write: (bytes: Uint8Array) => number): DestinationStream => {
  const held: Uint8Array[] = [];
  let heldBytes = 0;
  let isWaiting = false;
  const flush = (): void => {
    try {
      for (let [first] = held; first !== undefined; [first] = held) {
        const written = write(first);
        heldBytes -= written;
        if (written === first.length) held.shift();
        else held[0] = first.subarray(written);
      }
    } catch {
      if (isWaiting) return;
      isWaiting = true;
      setTimeout(() => {
        isWaiting = false;
        flush();
      }, TRY_AGAIN_MS).unref();
    }
  };
  return {
    write: (line) => {
      const bytes = Buffer.from(line);
      if (heldBytes + bytes.length > HELD_BYTES_MAX) return;
      held.push(bytes);
      heldBytes += bytes.length;
      flush();
    },
  };
};
