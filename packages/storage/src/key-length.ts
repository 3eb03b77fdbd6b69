import { StorageError } from "./storage-error.js";

/** Throws `key_length` unless `key` has 1 to `keyBytesMax` bytes. */
export const assertKeyLength = (key: Uint8Array, keyBytesMax: number): void => {
  if (key.length === 0 || key.length > keyBytesMax)
    throw new StorageError("key_length", `A key must have 1 to ${keyBytesMax} bytes, but got ${key.length}.`);
};
