import { StorageError } from "@concordat/storage";
import { pointerBytes } from "@concordat/storage/operating-system";
import { confirmDamage } from "./confirm-damage.js";
import { DAMAGE, damageError } from "./medium-error.js";
import { PageFile } from "./page-file.js";
import { DATA_VERSION, isLayoutKnown, META_BYTES, PAGE_SIZES, parseSignature, type Signature } from "./page-layout.js";
import type { SectorFile } from "./sector-file.js";

/**
 * Rejects with `store_corrupt` unless `path` is missing, empty, or an untruncated LMDB file of the supported version.
 * LMDB's own checks are weaker: it opens a file with only one meta page, and crashes the process if the page
 * size is 0.
 *
 * Rejects with `storage_unavailable` for an intact file from a system with a different pointer size.
 */
export const assertDatabaseHeader = (path: string): Promise<void> =>
  confirmDamage(path, (file) => checkHeader(path, file));

/** Returns whether `path` is missing, empty, or starts with the header of a supported LMDB file. */
export const isDatabaseFile = (path: string): Promise<boolean> =>
  assertDatabaseHeader(path).then(
    () => true,
    (error: unknown) => {
      if (error instanceof StorageError) return false;
      throw error;
    },
  );

/** Makes one attempt at `assertDatabaseHeader`. */
export const checkHeader = (path: string, file: SectorFile): void => {
  if (file.size() === 0) return;
  const signature = signatureOf(file, pointerBytes());
  if (signature?.version !== DATA_VERSION) throw unreadable(path, file, signature === undefined);
  if (isLayoutKnown() && new PageFile(file).newestMeta() === undefined) throw damageError(path, HEADER_DAMAGE);
  // Reading beyond the end of a truncated file would crash the process.
  const [bytes, bytesMin] = [file.size(), signature.pagesInUse * signature.pageBytes];
  if (bytes >= bytesMin) return;
  throw new StorageError(
    "store_corrupt",
    `${path} is truncated: it has ${bytes} bytes, but should have at least ${bytesMin}. Copy it again, restore a backup, or refresh from a partner.`,
    DAMAGE,
  );
};

export const HEADER_DAMAGE = "its header is malformed";

const unreadable = (path: string, file: SectorFile, isDamaged: boolean): StorageError => {
  const otherBytes = pointerBytes() === 8 ? 4 : 8;
  const bits = otherBytes * 8;
  return signatureOf(file, otherBytes)
    ? new StorageError(
        "storage_unavailable",
        `${path} was written by a ${bits}-bit process, and this ${pointerBytes() * 8}-bit process cannot open it. The file is not damaged. Make a backup with a ${bits}-bit runtime, and restore the backup here into an empty directory.`,
      )
    : new StorageError(
        "store_corrupt",
        `${path} is not an LMDB file of version ${DATA_VERSION}. Keep a copy of the file, then restore a backup.`,
        isDamaged ? DAMAGE : {},
      );
};

/** Returns the signature on which both meta pages agree, with the higher page count. */
const signatureOf = (file: SectorFile, wordBytes: 4 | 8): Signature | undefined => {
  const first = parseSignature(file.read(0, META_BYTES), wordBytes);
  if (first === undefined || !PAGE_SIZES.includes(first.pageBytes)) return undefined;
  const second = parseSignature(file.read(first.pageBytes, META_BYTES), wordBytes);
  if (second?.version !== first.version || second.pageBytes !== first.pageBytes) return undefined;
  return second.pagesInUse > first.pagesInUse ? second : first;
};
