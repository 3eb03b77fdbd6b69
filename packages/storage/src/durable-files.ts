import { fsync } from "node:fs";
import { type FileHandle, mkdir, open, rename } from "node:fs/promises";
import { dirname } from "node:path";

/** Durably creates `directory` and any missing parents with mode 0700. Existing directories keep their mode. */
export const ensureDirectory = async (directory: string): Promise<void> => {
  const first = await mkdir(directory, { recursive: true, mode: 0o700 });
  if (first === undefined) return;
  for (let made = directory; made.length >= first.length; made = dirname(made)) await syncDirectory(dirname(made));
};

/** Syncs a file. It replaces `handle.sync`, which is missing from the file system layer of Yarn Plug'n'Play. */
export const syncFile = (handle: FileHandle): Promise<void> =>
  new Promise((resolve, reject) => {
    fsync(handle.fd, (error) => (error ? reject(error) : resolve()));
  });

/** Syncs `directory`, so that the creation, renaming and removal of its files are durable. */
export const syncDirectory = async (directory: string): Promise<void> => {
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

/**
 * Replaces `file` durably and atomically. A crash leaves either the complete old content or the complete new content.
 */
export const replaceFile = async (file: string, content: string): Promise<void> => {
  const next = `${file}.tmp`;
  await writeSynced(next, content);
  await rename(next, file);
  await syncDirectory(dirname(file));
};
