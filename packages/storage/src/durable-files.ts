import { fsync } from "node:fs";
import { type FileHandle, mkdir, open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { restrictToOwner, systemAbilities } from "./operating-system.js";

/**
 * Durably creates `directory` and any missing parents with mode 0700, or with an equivalent access control list on
 * Windows. Existing directories keep their permissions.
 */
export const ensureDirectory = async (directory: string): Promise<void> => {
  const first = await mkdir(directory, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  await restrictToOwner(directory);
  for (let made = directory; made.length >= first.length && made !== dirname(made); made = dirname(made))
    await syncDirectory(dirname(made));
};

/** Syncs a file. It replaces `handle.sync`, which is missing from the file system layer of Yarn Plug'n'Play. */
export const syncFile = (handle: FileHandle): Promise<void> =>
  new Promise((resolve, reject) => {
    fsync(handle.fd, (error) => (error ? reject(error) : resolve()));
  });

/** Syncs `directory`, so that the creation, renaming and removal of its files are durable. Does nothing on Windows. */
export const syncDirectory = async (directory: string): Promise<void> => {
  if (!systemAbilities().syncsDirectories) return;
  const handle = await open(directory, "r");
  try {
    await syncFile(handle);
  } finally {
    await handle.close();
  }
};

/** Writes and syncs `file` with mode 0600. The file's name is durable only after its directory has been synced too. */
export const writeSynced = async (file: string, content: string, flags: "w" | "wx" = "w"): Promise<void> => {
  const handle = await open(file, flags, 0o600);
  try {
    await handle.writeFile(content);
    await syncFile(handle);
  } finally {
    await handle.close();
  }
};

/** The pauses between attempts to rename a file that another process has open. They add up to about five seconds. */
const RENAME_PAUSES_MS = [10, 20, 40, 80, 160, 320, 640, 1_280, 2_560];

/** Renames a file. On Windows it retries for a few seconds, because virus scanners briefly hold new files open. */
export const renameFile = async (from: string, to: string): Promise<void> => {
  for (const pauseMs of systemAbilities().renamesOpenFiles ? [] : RENAME_PAUSES_MS) {
    try {
      return await rename(from, to);
    } catch (error) {
      if (!["EPERM", "EACCES", "EBUSY"].includes(Object(error).code)) throw error;
      await sleep(pauseMs);
    }
  }
  await rename(from, to);
};

/**
 * Replaces `file` durably and atomically. A crash leaves either the complete old content or the complete new content.
 */
export const replaceFile = async (file: string, content: string): Promise<void> => {
  const next = `${file}.tmp`;
  await writeSynced(next, content);
  await renameFile(next, file);
  await syncDirectory(dirname(file));
};
