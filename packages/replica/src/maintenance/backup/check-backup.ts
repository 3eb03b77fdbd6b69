import type { Row } from "@concordat/storage";
import type { BackupProgress, CompactOptions } from "../../api/maintenance.js";
import type { CreateHash } from "../../api/ports.js";
import { SPACES } from "../../database/key-space.js";
import { hexadecimal } from "../../runtime/hexadecimal.js";
import { systemHash } from "../../runtime/system-ports.js";
import { bytesOfRows } from "./backup-blocks.js";
import type { BackupHeader } from "./backup-header.js";
import { readBackup } from "./read-backup.js";

/** The options of `checkBackup`. */
export interface CheckBackupOptions {
  readonly onProgress?: (progress: BackupProgress) => void;
  readonly createHash?: CreateHash;
}

/** The metadata, size and checksum of a backup that `checkBackup` has verified. */
export interface BackupSummary extends Omit<BackupHeader, "seen" | "identity"> {
  /** Set if the backup includes the node's identity. The summary never contains the secret files themselves. */
  readonly hasIdentity?: true;
  readonly bytes: number;
  /** Hexadecimal. */
  readonly sha256: string;
}

/**
 * Reads and checks a whole backup in bounded memory.
 *
 * @throws ReplicaError `backup_damaged`, `backup_unsupported`.
 */
export const checkBackup = (
  backup: AsyncIterable<Uint8Array>,
  { onProgress, createHash = systemHash }: CheckBackupOptions = {},
): Promise<BackupSummary> =>
  readBackup(backup, createHash, async ({ header: { seen: _, identity, ...description }, pages, checksums }) => {
    const bytes = await takePages(pages, description.totals, { onProgress });
    return {
      ...description,
      ...(identity && { hasIdentity: true as const }),
      bytes,
      sha256: hexadecimal(checksums.last),
    };
  });

/**
 * Reads what a backup says of itself, and nothing behind that. Only `checkBackup` knows whether it is whole.
 *
 * @throws ReplicaError `backup_damaged`, `backup_unsupported`.
 */
export const readBackupHeader = (
  backup: AsyncIterable<Uint8Array>,
  createHash: CreateHash = systemHash,
): Promise<BackupHeader> => readBackup(backup, createHash, async ({ header }) => header);

/** Passes the pages of a database with these totals to `take`. @returns the bytes of their keys and values. */
export const takePages = async (
  pages: AsyncIterable<readonly Row[]>,
  { liveEntries, tombstones }: BackupHeader["totals"],
  { onProgress, signal }: CompactOptions,
  take?: (rows: readonly Row[]) => Promise<void>,
): Promise<number> => {
  let [entries, bytes] = [0, 0];
  for await (const rows of pages) {
    signal?.throwIfAborted();
    await take?.(rows);
    entries += rows.filter(({ key }) => key[0] === SPACES.entry.byte).length;
    bytes += bytesOfRows(rows);
    onProgress?.({ entries, entriesTotal: liveEntries + tombstones, bytes });
  }
  return bytes;
};
