import { constants } from "node:os";
import { StorageError, type StorageErrorCode } from "@concordat/storage";
import { isDiskFull } from "@concordat/storage/operating-system";

const BAD_TRANSACTION = -30782;

/** MDB_CORRUPTED, MDB_VERSION_MISMATCH and MDB_INVALID mean that the file is corrupt or has an unsupported version. */
const CORRUPT_CODES = new Set<unknown>([-30796, -30794, -30793]);

/** Converts an error from LMDB or the file system to a `StorageError` whose message starts with `doing`. */
export const toStorageError = (error: unknown, doing: string): StorageError => {
  if (error instanceof StorageError) return error;
  const code = storageCode(error);
  const remedy = code === "store_io" && !isOfSystem(error) ? NOT_THE_DISK : REMEDIES[code];
  return new StorageError(code, `${doing}: ${reason(error)}${remedy ?? ""}`, { cause: error });
};

/** Errors from LMDB and the file system have a code. Any other error is a programming error. */
const isOfSystem = (error: unknown): boolean => Object(error).code !== undefined || Object(error).errno !== undefined;

const NOT_THE_DISK = ". This is a software bug, not a disk problem. Please report it, and reopen the storage.";

const REMEDIES: Partial<Record<StorageErrorCode, string>> = {
  store_full: ". Free up disk space and try again.",
  store_io: ". Check the disk and the file permissions, then reopen the storage.",
  store_corrupt: ". Keep a copy of the file, then restore a backup or refresh from a partner.",
};

/** Detects EIO, which LMDB reports both for a partial write on a full disk and for a device failure. */
export const isPartialWrite = (error: unknown): boolean => Object(error).code === constants.errno.EIO;

/**
 * Detects MDB_BAD_TXN, which is worth one retry. Up to lmdb 3.5.9, `mdb_freelist_save` reads an uninitialized length if
 * a transaction leaves almost no free pages, and fails if that length happens to be 0. Nothing has been written at that
 * point, and the next transaction reads the free list again.
 */
export const isBadTransaction = (error: unknown): boolean => Object(error).code === BAD_TRANSACTION;

const storageCode = (error: unknown): StorageErrorCode => {
  if (isDiskFull(error)) return "store_full";
  return CORRUPT_CODES.has(Object(error).code) ? "store_corrupt" : "store_io";
};

const reason = (error: unknown): string => (error instanceof Error ? error.message : String(error));
