import { StorageError } from "@concordat/storage";

/** Returns whether a failed or full disk, or the end of a process, caused the error. */
export const isOfDisk = (error: unknown): boolean =>
  error instanceof StorageError &&
  (error.code === "store_io" || error.code === "store_full" || error.code === "store_closed");
