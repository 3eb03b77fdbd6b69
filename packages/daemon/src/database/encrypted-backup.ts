import { open, rm } from "node:fs/promises";
import { Readable } from "node:stream";
import { type BackupHeader, checkBackup, type ReplicaStatus, readBackupHeader } from "@concordat/replica";
import { writeWholeFile } from "@concordat/system/files";
import { writeEncryptedFile } from "../files/age-encryption.js";

/*
 * The node cannot read its encrypted backups, so each has a metadata file with the facts that rotation needs. The first
 * line is the backup's header as JSON, without the private keys. If the version vector is too large for the header,
 * each further line is a page of it.
 */

type Vector = ReplicaStatus["ruv"];

export const METADATA_SUFFIX = ".meta";

const PAGE_ROWS = 10_000;

export const isEncrypted = (path: string): boolean => path.endsWith(".age");

/**
 * Verifies a backup while encrypting it, and writes its metadata. If anything fails, neither file remains.
 *
 * @param status returns the current state of the database from which the backup is made
 */
export const writeEncryptedBackup = async (
  path: string,
  recipients: readonly string[],
  backup: AsyncIterable<Uint8Array>,
  status: () => Pick<ReplicaStatus, "ruv" | "serverUuid">,
): Promise<void> => {
  const source = Readable.from(backup, { highWaterMark: 1 });
  let hasMetadata = false;
  try {
    await writeEncryptedFile(path, { force: false, recipients }, async (append) => {
      const start: Uint8Array[] = [];
      const header = await readBackupHeader(
        tapped([source.iterator({ destroyOnReturn: false })], (bytes) => start.push(bytes)),
      );
      await checkBackup(tapped([start, source], append));
      // A version vector only grows, so the current vector covers the backup.
      const { ruv, serverUuid } = status();
      if (header.vector && serverUuid !== header.serverUuid)
        throw new Error("The database was replaced during the backup.");
      // The metadata comes first, because a backup without metadata would never be rotated.
      await writeMetadata(path, header, ruv);
      hasMetadata = true;
    });
  } catch (error) {
    if (hasMetadata) await rm(path + METADATA_SUFFIX, { force: true });
    throw error;
  } finally {
    source.destroy();
  }
};

/** Returns the header of an encrypted backup. If the backup contains the node's identity, `identity` is empty. */
export const readEncryptedHeader = async (path: string): Promise<BackupHeader> => {
  for await (const line of metadataLines(path)) {
    const header = JSON.parse(line);
    if (Array.isArray(header.seen) && header.totals) return { ...header, seen: new Map(header.seen) };
    break;
  }
  throw new Error(`${path}${METADATA_SUFFIX} does not describe a backup.`);
};

/** Returns whether `ruv` covers every change in an encrypted backup. */
export const isEncryptedBackupCovered = async (path: string, ruv: Vector): Promise<boolean> => {
  let rowsMissing: number | undefined;
  for await (const line of metadataLines(path)) {
    const { seen, vector } = JSON.parse(line);
    for (const [server, micros] of seen) if (micros > (ruv.get(server)?.seen ?? 0)) return false;
    rowsMissing = (rowsMissing ?? vector?.servers ?? 0) - seen.length;
  }
  return rowsMissing !== undefined && rowsMissing <= 0;
};

const writeMetadata = (path: string, header: BackupHeader, ruv: Vector): Promise<void> =>
  writeWholeFile(path + METADATA_SUFFIX, { force: false }, async (append) => {
    const appendLine = (value: object): Promise<void> => append(Buffer.from(`${JSON.stringify(value)}\n`));
    await appendLine({ ...header, identity: header.identity && {}, seen: [...header.seen] });
    if (header.vector === undefined) return;
    const page: [server: string, seenMicros: number][] = [];
    for (const [server, { seen }] of ruv) {
      page.push([server, seen]);
      if (page.length === PAGE_ROWS) await appendLine({ seen: page.splice(0) });
    }
    await appendLine({ seen: page });
  });

async function* metadataLines(path: string): AsyncGenerator<string> {
  const file = await open(path + METADATA_SUFFIX);
  try {
    yield* file.readLines();
  } finally {
    await file.close();
  }
}

/** Yields the bytes of each source in turn, after passing them to `observe`. */
async function* tapped(
  sources: readonly (AsyncIterable<Uint8Array> | Iterable<Uint8Array>)[],
  observe: (bytes: Uint8Array) => unknown,
): AsyncGenerator<Uint8Array> {
  for (const source of sources)
    for await (const bytes of source) {
      await observe(bytes);
      yield bytes;
    }
}
