import { StorageError } from "@concordat/storage";

/*
 * lmdb's native module copies each value into one buffer. If other code initializes the module again, the module
 * switches to a new buffer, while the JavaScript that was loaded earlier keeps reading the old one. To notice this, the
 * first byte of the buffer is overwritten before each read. Taking the buffer back would corrupt the other code's reads.
 */

/** MessagePack never uses this byte, so few values start with it. */
const CANARY = 0xc1;

let firstByte: Uint8Array = new Uint8Array(1);

/** Whether lmdb-js has changed its buffer since the last proof, in which case the canary was in the wrong buffer. */
let isNewBuffer = false;

/** Tells the canary which buffer lmdb-js reads from. */
export const watchReadBuffer = ({ buffer, byteOffset }: Uint8Array): void => {
  firstByte = new Uint8Array(buffer, byteOffset, 1);
  isNewBuffer = true;
};

/** Must be called before a read. It invalidates the previous borrowed value. */
export const placeCanary = (): void => {
  firstByte[0] = CANARY;
};

/** Returns whether a value that was just read may be left over from an earlier read. */
export const mayBeStale = (value: Uint8Array): boolean => value.length > 0 && (value[0] === CANARY || isNewBuffer);

/**
 * Proves that reads reach the buffer, by reading the last row again with a different canary.
 *
 * @throws StorageError `storage_unavailable` if they do not.
 */
export const expectFreshRead = (readAgain: () => Uint8Array | undefined): void => {
  const found = firstByte[0] as number;
  firstByte[0] = ~found;
  // A very large value is mapped instead of copied, and a damaged row may not be found again. Neither proves anything.
  const isCopied = readAgain()?.buffer === firstByte.buffer;
  const isStale = isCopied && firstByte[0] === (~found & 0xff);
  firstByte[0] = found;
  isNewBuffer = false;
  if (!isStale) return;
  throw new StorageError(
    "storage_unavailable",
    "The lmdb package was loaded a second time, so this process can no longer read the database. The file is not damaged. Restart the process.",
  );
};
