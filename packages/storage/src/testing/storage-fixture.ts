import type { Storage } from "../storage.js";

/** A new, empty storage to test, which has not been opened yet. */
export interface StorageFixture {
  readonly storage: Storage;

  /**
   * Returns another unopened `Storage` for the same location, as a second process would create. It may be the same
   * object. Omit this function if no data survives a close. The tests that need it are then skipped.
   */
  readonly reopen?: () => Promise<Storage>;

  /** Removes the test data after all storages are closed. */
  cleanup(): Promise<void>;
}

/** Returns a fixture whose storage is open. */
export type Subject = () => StorageFixture;
