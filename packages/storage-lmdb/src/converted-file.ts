/*
 * A conversion replaces an LMDB file and its log in one atomic step. It writes the new file as `<name>.converting`, and
 * commits by renaming that file to `<name>.converted`. It then removes the log, and moves the new file into place. If
 * that is interrupted, the next start continues.
 */
import { open, readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { renameFile, syncDirectory, syncFile } from "@concordat/storage/durable-files";
import { logFilesOf } from "./write-ahead-log.js";

const UNFINISHED_EXTENSION = ".converting";
const COMMITTED_EXTENSION = ".converted";

/** Lets `write` create the new file for the database at `path`. After a failure, no file is left behind. */
export const writeConvertedFile = async (path: string, write: (target: string) => Promise<void>): Promise<void> => {
  const target = path + UNFINISHED_EXTENSION;
  try {
    await rm(target, { force: true });
    await write(target);
    // LMDB does not sync a file without rows.
    const handle = await open(target, "r+");
    await syncFile(handle).finally(() => handle.close());
  } catch (error) {
    await rm(target, { force: true });
    throw error;
  } finally {
    await rm(`${target}-lock`, { force: true });
  }
};

/** Replaces the closed database at `path` with the file from `writeConvertedFile`. */
export const adoptConvertedFile = async (path: string): Promise<void> => {
  await renameFile(path + UNFINISHED_EXTENSION, path + COMMITTED_EXTENSION);
  await moveIntoPlace(path);
};

/** Completes the conversions that were interrupted after they had committed, and removes the remains of all others. */
export const finishConversions = async (directory: string): Promise<void> => {
  for (const entry of await readdir(directory)) {
    const [, name, extension] = /^([a-z0-9-]+)(\.[a-z]+)(-lock|\.probe)?$/.exec(entry) ?? [];
    if (extension === UNFINISHED_EXTENSION) await rm(join(directory, entry), { force: true });
    if (name !== undefined && entry === name + COMMITTED_EXTENSION) await moveIntoPlace(join(directory, name));
  }
};

const moveIntoPlace = async (path: string): Promise<void> => {
  const directory = dirname(path);
  await syncDirectory(directory);
  for (const file of logFilesOf(path)) await rm(file, { force: true });
  // The old log must never be replayed into the new file.
  await syncDirectory(directory);
  await renameFile(path + COMMITTED_EXTENSION, `${path}.mdb`);
  await syncDirectory(directory);
};
