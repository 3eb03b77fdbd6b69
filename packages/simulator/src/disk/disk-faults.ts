import { StorageError } from "@concordat/storage";

export class DiskFaults {
  isFull = false;
  /** The number of upcoming reads that will fail. */
  readsFailing = 0;
  /** If true, the next commit fails, and so do all later commits until the storage is reopened. */
  nextCommitFails = false;
  /** The simulated time before which no new commit is synced. */
  stalledUntilMs = 0;

  heal(): void {
    this.isFull = false;
    this.readsFailing = 0;
    this.nextCommitFails = false;
  }
}

export const diskFull = (): StorageError =>
  new StorageError("store_full", "The simulated disk is full, so nothing was written. Free some disk space.");

export const diskFailed = (what: string): StorageError =>
  new StorageError("store_io", `The simulated disk could not ${what}. Reopen the storage.`);

/**
 * Returns whether `problem`, a message from `verify`, reports that rows could not be built because the disk was full.
 */
export const isForRoom = (problem: string): boolean => problem.includes("free up space");
