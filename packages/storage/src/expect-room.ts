import { StorageError } from "./storage-error.js";
import type { Store } from "./store.js";

/** This much disk space is kept free for other writes that arrive during the job. */
const LEFT_FREE_BYTES = 1024 * 1024;

/** Even an empty database needs this much for its files, such as a lock file and a log. */
const NEW_DATABASE_BYTES_MIN = 1024 * 1024;

/**
 * Checks that there is enough disk space for a large job, because filling the disk would also block all other writes.
 * The check passes if the store cannot report its free space.
 *
 * @param jobBytes The minimum space that the job needs, or 0 if that is unknown.
 * @param job Describes the job in the error message, such as "a copy".
 * @param isInPlace Whether the job writes to `store` and can reuse its free pages, as opposed to a new database.
 * @throws StorageError `store_full`, with the missing amount in the message.
 */
export const expectRoom = async (store: Store, jobBytes: number, job: string, isInPlace = false): Promise<void> => {
  const neededBytes = isInPlace ? jobBytes : Math.max(jobBytes, NEW_DATABASE_BYTES_MIN);
  const room = await store.room?.();
  if (room === undefined || neededBytes === 0) return;
  const freeBytes = Math.max(0, room.diskBytes - LEFT_FREE_BYTES) + (isInPlace ? room.reusableBytes : 0);
  if (freeBytes >= neededBytes) return;
  throw new StorageError(
    "store_full",
    `Not enough disk space: ${job} needs ${bytesText(neededBytes)}. Free up at least ${bytesText(neededBytes - freeBytes)} and try again.`,
  );
};

/** Formats a size such as `12.3 MiB`, rounding up. */
const bytesText = (bytes: number): string => `${(Math.ceil((10 * bytes) / 2 ** 20) / 10).toFixed(1)} MiB`;
