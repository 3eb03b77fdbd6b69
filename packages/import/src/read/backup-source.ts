import { randomUUID } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { expectBackup } from "./foreign-format.js";
import { headOf, isGzip, openBytes, sizeOf, unpacked } from "./open-bytes.js";

/** This process and the daemon can read it repeatedly. */
export interface BackupSource {
  readonly path: string;
  /** Removes a temporary copy. */
  dispose(): Promise<void>;
}

/** The number of bytes that show what a file is. */
const HEAD_BYTES = 4096;

/**
 * Opens the backup in `file`, or stdin for `-`. Copies data from a pipe or a gzip file to `directory` first, which the
 * daemon can read and which has space for a database. Throws a `CommandError`.
 */
export const backupSource = async (
  file: string,
  directory: () => Promise<string>,
  signal: AbortSignal,
): Promise<BackupSource> => {
  const head = (await sizeOf(file)) !== undefined && (await buffer(createReadStream(file, { end: HEAD_BYTES - 1 })));
  if (head && !isGzip(head)) {
    expectBackup(head);
    return { path: resolve(file), dispose: async () => undefined };
  }
  const into = await directory();
  await mkdir(into, { recursive: true, mode: 0o700 });
  const path = resolve(into, `.restore-${randomUUID()}`);
  const dispose = (): Promise<void> => rm(path, { force: true });
  try {
    const { first, all } = await headOf(unpacked(openBytes(file)), HEAD_BYTES);
    expectBackup(Buffer.concat(first));
    await pipeline(all, createWriteStream(path, { flags: "wx", mode: 0o600 }), { signal });
  } catch (error) {
    await dispose();
    throw error;
  }
  return { path, dispose };
};
