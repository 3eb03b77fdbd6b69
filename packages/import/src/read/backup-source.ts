import { randomUUID } from "node:crypto";
import { createWriteStream } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { resolve } from "node:path";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { streamInput } from "@concordat/system/internal";
import { expectBackup, expectEncrypted } from "./foreign-format.js";
import { headOf, isGzip, openBytes, sizeOf, unpacked } from "./open-bytes.js";

/**
 * A backup file that both this process and the daemon can read more than once.
 *
 * @internal
 */
export interface BackupSource {
  readonly path: string;
  /** Removes the temporary copy, if one was made. */
  dispose(): Promise<void>;
}

/** The number of leading bytes that are used to detect the file format. */
const HEAD_BYTES = 4096;

/**
 * Opens the backup in `file`, or stdin for `-`. Data from a pipe, a gzip file or an encrypted file is first copied to
 * `directory`, which must be readable by the daemon and large enough for a database.
 *
 * @param mustCopy whether to copy a plain file too, because the daemon cannot read it
 * @throws CommandError if the file is unreadable or is not a backup
 * @internal
 */
export const backupSource = async (
  file: string,
  directory: () => Promise<string>,
  signal: AbortSignal,
  decrypt?: (encrypted: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>,
  mustCopy = false,
): Promise<BackupSource> => {
  const head = (await sizeOf(file)) !== undefined && (await buffer(streamInput(file, { end: HEAD_BYTES - 1 })));
  if (head && !isGzip(head) && !decrypt && !mustCopy) {
    expectBackup(head);
    return { path: resolve(file), dispose: async () => undefined };
  }
  const into = await directory();
  await mkdir(into, { recursive: true, mode: 0o700 });
  const path = resolve(into, `.restore-${randomUUID()}`);
  const dispose = (): Promise<void> => rm(path, { force: true });
  try {
    const stored = await headOf(unpacked(openBytes(file)), HEAD_BYTES);
    if (decrypt) expectEncrypted(Buffer.concat(stored.first));
    const { first, all } = decrypt ? await headOf(unpacked(decrypt(stored.all)), HEAD_BYTES) : stored;
    expectBackup(Buffer.concat(first));
    await pipeline(all, createWriteStream(path, { flags: "wx", mode: 0o600 }), { signal });
  } catch (error) {
    await dispose();
    throw error;
  }
  return { path, dispose };
};
