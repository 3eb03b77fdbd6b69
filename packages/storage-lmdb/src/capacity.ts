import { StorageError } from "@concordat/storage";
import { type Environment, livePageBytes } from "./environment.js";

/**
 * Limits the live pages of a database to `bytesMax`. lmdb-js has no such limit, because it grows the map on
 * MDB_MAP_FULL.
 *
 * A batch with puts is admitted only if its worst-case growth fits. A batch of deletions is always admitted. LMDB
 * copies pages even for deletions, so the file may exceed the limit by those pages.
 */
export class Capacity {
  /** A lower bound on the free bytes, because most commits use less than they reserve. */
  #free = 0;

  constructor(
    private readonly environment: Environment,
    private readonly bytesMax: number,
  ) {}

  /**
   * Reserves `bytes`, the worst-case growth of a commit, in addition to the `reserved` bytes of earlier commits.
   * Returns a `store_full` error if they do not fit. Pages are recounted only when the last known free space is too
   * small.
   */
  reserve(bytes: number, reserved: number): StorageError | undefined {
    if (bytes > this.#free) this.#free = this.bytesMax - livePageBytes(this.environment) - reserved;
    if (bytes > 0 && bytes > this.#free)
      return new StorageError(
        "store_full",
        `The database is full: a commit needs up to ${bytes} bytes, but only ${Math.max(this.#free, 0)} of ${this.bytesMax} are free. Delete data, or raise mapBytesMax.`,
      );
    this.#free -= bytes;
    return undefined;
  }
}
