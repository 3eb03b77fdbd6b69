import { statfs } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { StorageError } from "@concordat/storage";
import { formatBytes } from "@concordat/system";

/**
 * Returns the free space on the disk that contains `path`, which does not have to exist yet. Returns `undefined` if the
 * file system does not report its free space.
 */
export const freeBytesAt = async (path: string): Promise<number | undefined> => {
  const place = resolve(path);
  const room = await statfs(place).catch(() => undefined);
  if (room !== undefined) return room.blocks === 0 ? undefined : room.bavail * room.bsize;
  return dirname(place) === place ? undefined : freeBytesAt(dirname(place));
};

/**
 * Checks that at least `neededBytes` are free. Call this before a job that writes a lot of data.
 *
 * @param job a noun phrase for the error message, such as "a backup"
 * @throws StorageError with the code `store_full` and the missing amount
 */
export const expectFreeSpace = async (path: string, neededBytes: number, job: string): Promise<void> => {
  const freeBytes = await freeBytesAt(path);
  if (freeBytes !== undefined && freeBytes < neededBytes)
    throw new StorageError("store_full", diskFullMessage({ path, freeBytes, neededBytes }, job));
};

export const diskFullMessage = (
  { path, freeBytes, neededBytes }: { readonly path: string; readonly freeBytes: number; readonly neededBytes: number },
  job: string,
): string =>
  `Not enough disk space: ${job} needs ${formatBytes(neededBytes)} in ${path}, but only ${formatBytes(freeBytes)} is free. Free up another ${formatBytes(neededBytes - freeBytes)}.`;
