import { messageOf } from "@concordat/replica/portable";
import { ClientError } from "../api/client-error.js";

/** Converts an error from a storage adapter to a `ClientError`, and throws it. */
export const throwStorageError = (cause: unknown): never => {
  if (cause instanceof ClientError) throw cause;
  if (Object(cause).name !== "QuotaExceededError")
    throw new ClientError("storage_failed", `The storage on this device has failed: ${messageOf(cause)}`, { cause });
  const message = "The storage on this device is full, so nothing was written. Free some space, and try again.";
  throw new ClientError("storage_full", message, { cause });
};

export const isStorageFull = (error: unknown): boolean => error instanceof ClientError && error.code === "storage_full";

/** Returns an error handler that runs `fallback` if the storage is full, and throws every other error. */
export const ifFull =
  <T>(fallback: () => T) =>
  (error: unknown): T => {
    if (isStorageFull(error)) return fallback();
    throw error;
  };
