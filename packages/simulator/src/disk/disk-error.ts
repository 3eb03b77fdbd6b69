import { ReplicaError } from "@concordat/replica";
import { StorageError } from "@concordat/storage";

/** Returns whether the error was caused by a failed or full disk, or by a process exit. */
export const isOfDisk = (error: unknown): boolean =>
  error instanceof StorageError &&
  (error.code === "store_io" || error.code === "store_full" || error.code === "store_closed");

/** Returns whether a write was rejected because a full disk has stopped the build of a unique index. */
export const isIndexWithoutSpace = (error: unknown): boolean =>
  error instanceof ReplicaError &&
  error.code === "not_indexed" &&
  error.cause instanceof StorageError &&
  error.cause.code === "store_full";
