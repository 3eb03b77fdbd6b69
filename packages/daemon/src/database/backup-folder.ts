import { createReadStream } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { type BackupHeader, type DomainUuid, readBackupHeader } from "@concordat/replica";
import { codeOf } from "@concordat/system";
import { leftoversIn } from "@concordat/system/files";
import { isEncrypted, METADATA_SUFFIX, readEncryptedHeader } from "./encrypted-backup.js";

/** Matches the names of scheduled backups. To keep a backup permanently, rename it. */
const NAME = /^concordat-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}Z\.backup(\.age)?$/;

export const backupPath = (directory: string, atMs: number): string =>
  join(directory, `concordat-${new Date(atMs).toISOString().replaceAll(":", "-")}.backup`);

export const headerOf = (path: string): Promise<BackupHeader> =>
  isEncrypted(path) ? readEncryptedHeader(path) : readBackupHeader(createReadStream(path));

export interface BackupFolder {
  readonly own: readonly { readonly path: string; readonly header: BackupHeader }[];
  /**
   * Backups of other nodes or databases, and unreadable files. This node does not count them as its own backups, and
   * never deletes them.
   */
  readonly others: readonly string[];
}

/**
 * Lists the scheduled backups in a directory, and uses each file's header to decide whether it belongs to this node.
 */
export const backupsIn = async (directory: string, isOwn: (header: BackupHeader) => boolean): Promise<BackupFolder> => {
  const own: { readonly path: string; readonly header: BackupHeader }[] = [];
  const others: string[] = [];
  for (const name of (await readdir(directory).catch(() => [])).sort()) {
    if (!NAME.test(name)) continue;
    const path = join(directory, name);
    const header = await headerOf(path).catch(() => undefined);
    if (header !== undefined && isOwn(header)) own.push({ path, header });
    else others.push(path);
  }
  return { own, others };
};

/**
 * Returns the time of the domain's newest non-empty backup according to the file headers, in milliseconds since the
 * Unix epoch.
 */
export const lastBackupIn = async (directory: string, domainUuid: string): Promise<number | undefined> => {
  const { own } = await backupsIn(
    directory,
    (header) => header.domainUuid === domainUuid && header.totals.liveEntries > 0,
  );
  const times = own.map(({ header }) => header.createdAtMicros / 1_000);
  return times.length === 0 ? undefined : Math.max(...times);
};

/** Removes the metadata of this node's encrypted backups that have been deleted or moved. */
export const removeUnusedMetadata = async (
  directory: string,
  isOwn: (header: BackupHeader) => boolean,
): Promise<void> => {
  const names = new Set(await readdir(directory));
  for (const name of names) {
    const backup = basename(name, METADATA_SUFFIX);
    if (!NAME.test(backup) || names.has(backup)) continue;
    if (await headerOf(join(directory, backup)).then(isOwn, () => false))
      await rm(join(directory, name), { force: true });
  }
};

/** Removes any incomplete backups of this database that were left behind by a killed process. */
export const removeUnfinishedBackups = async (directory: string, domainUuid: DomainUuid): Promise<void> => {
  const isOwn = (header: BackupHeader): boolean => header.domainUuid === domainUuid;
  for (const path of await leftoversIn(directory)) {
    const isOwnOrNobodys = await readBackupHeader(createReadStream(path)).then(isOwn, (error) => {
      // A file without a complete header cannot belong to any database and contains no entries, so it is safe to
      // remove. So is an incomplete encrypted file, which cannot be restored.
      return codeOf(error) === "backup_damaged" && UNFINISHED_BACKUP.test(basename(path));
    });
    if (isOwnOrNobodys) await rm(path, { force: true });
  }
};

const UNFINISHED_BACKUP = /\.backup(\.age(\.meta)?)?\.[0-9a-f]+$/;
