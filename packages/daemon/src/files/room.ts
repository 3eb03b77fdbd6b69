import { statfs } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { StorageError } from "@concordat/storage";
import { formatBytes } from "@concordat/system";

/** What is free on the disk of `path`, of which the last parts may not exist yet; `undefined` if it does not say. */
export const freeBytesAt = async (path: string): Promise<number | undefined> => {
  const place = resolve(path);
  const room = await statfs(place).catch(() => undefined);
  if (room !== undefined) return room.blocks === 0 ? undefined : room.bavail * room.bsize;
  return dirname(place) === place ? undefined : freeBytesAt(dirname(place));
};

/**
 * Call it before a job that writes much, with the least that it takes.
 *
 * @param job begins the message, like "a backup"
 * @throws StorageError `store_full`, with the bytes that are missing
 */
export const expectRoom = async (path: string, neededBytes: number, job: string): Promise<void> => {
  const freeBytes = await freeBytesAt(path);
  if (freeBytes !== undefined && freeBytes < neededBytes)
    throw new StorageError("store_full", roomText({ path, freeBytes, neededBytes }, job));
};

export const roomText = (
  { path, freeBytes, neededBytes }: { readonly path: string; readonly freeBytes: number; readonly neededBytes: number },
  job: string,
): string =>
  `the disk is too full: ${job} needs ${formatBytes(neededBytes)} in ${path}, where ${formatBytes(freeBytes)} are free: make room for ${formatBytes(neededBytes - freeBytes)} more`;
