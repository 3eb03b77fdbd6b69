import type { StorageError } from "./storage-error.js";

/**
 * Detects damage to a store's files, with a checksum for every row. Once damage has been found, every read and commit
 * of the store fails with a `StorageError` that has `isDamage` set.
 */
export interface StoreIntegrity {
  /** Resolves when a read, a commit or a background check first finds damage. It never rejects. */
  readonly damaged: Promise<StorageError>;

  /**
   * Aborts when the store finds that its files were deleted or replaced while they were open. Reads still work, but
   * every commit fails with the signal's reason, which is a `StorageError`.
   */
  readonly filesLost?: AbortSignal | undefined;

  /** Checks the whole database without blocking other calls. Rejects if it is damaged, or if `signal` aborts. */
  check(signal?: AbortSignal): Promise<void>;

  /**
   * Records damage that only the caller can recognize, such as a value that cannot be decoded. The database cannot be
   * opened again until it has been salvaged.
   *
   * @returns The error with which calls now fail.
   */
  reportDamage(reason: string): StorageError;
}
