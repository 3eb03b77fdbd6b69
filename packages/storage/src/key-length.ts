import { StorageError } from "./storage-error.js";

/** Throws `key_length` unless `key` is 1 to `keyBytesMax` bytes long. */
export const assertKeyLength = (key: Uint8Array, keyBytesMax: number): void => {
  if (key.length === 0 || key.length > keyBytesMax)
    throw new StorageError("key_length", `A key must be 1 to ${keyBytesMax} bytes long, but got ${key.length}.`);
};
