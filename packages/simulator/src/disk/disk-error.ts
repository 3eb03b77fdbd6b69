import { StorageError } from "@concordat/storage";

/** Returns whether the error was caused by a failed or full disk, or by a process exit. */
export const isOfDisk = (error: unknown): boolean =>
  error instanceof StorageError &&
  (error.code === "store_io" || error.code === "store_full" || error.code === "store_closed");
