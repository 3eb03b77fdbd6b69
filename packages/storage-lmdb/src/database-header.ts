import { closeSync, openSync, readSync, statSync } from "node:fs";
import { StorageError } from "@concordat/storage";
import { pointerBytes } from "@concordat/storage/operating-system";

/** The range of page sizes that LMDB supports. A file starts with two meta pages. */
const PAGE_BYTES_MIN = 256;
const PAGE_BYTES_MAX = 65_536;
const HEADER_BYTES = 128;

const MAGIC = 0xbeefc0de;
const VERSION = 2;

/** The offsets in a meta page. They depend on the pointer size of the process that created the file. */
interface Layout {
  readonly wordBytes: number;
  /** The offset of the magic number, which is followed by the version. */
  readonly magicAt: number;
  readonly pageBytesAt: number;
  /** The offsets of the page counts: three for the free list, and three for the main tree. */
  readonly pageCountsAt: readonly number[];
}

const LAYOUT_64: Layout = { wordBytes: 8, magicAt: 24, pageBytesAt: 48, pageCountsAt: [56, 64, 72, 104, 112, 120] };
const LAYOUT_32: Layout = { wordBytes: 4, magicAt: 16, pageBytesAt: 32, pageCountsAt: [40, 44, 48, 68, 72, 76] };
const [OWN_LAYOUT, OTHER_LAYOUT] = pointerBytes() === 8 ? [LAYOUT_64, LAYOUT_32] : [LAYOUT_32, LAYOUT_64];

/**
 * Throws `store_corrupt` unless `file` is missing, empty, or an untruncated LMDB file of the supported version. LMDB's
 * own checks are weaker: lmdb 3.5.9 opens a file with only one meta page, and crashes the process if the page size is
 * 0.
 *
 * Throws `storage_unavailable` for an intact file from a system with a different pointer size.
 */
export const assertDatabaseHeader = (file: string): void => {
  const start = readStart(file, PAGE_BYTES_MAX + HEADER_BYTES);
  if (start.length === 0) return;
  if (!hasLayout(start, OWN_LAYOUT)) throw unreadable(file, start);
  const bytes = statSync(file).size;
  const bytesMin = bytesInUse(start);
  if (bytes >= bytesMin) return;
  throw new StorageError(
    "store_corrupt",
    `${file} is truncated: it has ${bytes} bytes, but should have at least ${bytesMin}. Copy it again, restore a backup, or refresh from a partner.`,
  );
};

const unreadable = (file: string, start: Buffer): StorageError => {
  const bits = OTHER_LAYOUT.wordBytes * 8;
  return hasLayout(start, OTHER_LAYOUT)
    ? new StorageError(
        "storage_unavailable",
        `${file} was written by a ${bits}-bit process, and this ${OWN_LAYOUT.wordBytes * 8}-bit process cannot open it. The file is not damaged. Make a backup with a ${bits}-bit runtime, and restore the backup here into an empty directory.`,
      )
    : new StorageError(
        "store_corrupt",
        `${file} is not an LMDB file of version ${VERSION}. Keep a copy of the file, then restore a backup.`,
      );
};

/**
 * Returns the minimum file size implied by the page counts in the meta pages. Reading beyond the end of a truncated
 * file would crash the process.
 */
const bytesInUse = (start: Buffer): number => {
  const { wordBytes, pageBytesAt, pageCountsAt } = OWN_LAYOUT;
  const pageBytes = start.readUInt32LE(pageBytesAt);
  const wordAt = (meta: Buffer, at: number): number =>
    wordBytes === 8 ? Number(meta.readBigUInt64LE(at)) : meta.readUInt32LE(at);
  const pages = [start, start.subarray(pageBytes)].map((meta) =>
    pageCountsAt.reduce((sum, at) => sum + wordAt(meta, at), 2),
  );
  return Math.max(...pages) * pageBytes;
};

/** Returns whether `file` is missing, empty, or starts with the header of a supported LMDB file. */
export const isDatabaseFile = (file: string): boolean => {
  const start = readStart(file, PAGE_BYTES_MAX + HEADER_BYTES);
  return start.length === 0 || hasLayout(start, OWN_LAYOUT);
};

const hasLayout = (start: Buffer, { magicAt, pageBytesAt }: Layout): boolean => {
  const isMeta = (page: Buffer): boolean =>
    page.length >= HEADER_BYTES && page.readUInt32LE(magicAt) === MAGIC && page.readUInt32LE(magicAt + 4) === VERSION;
  const pageBytes = start.length < HEADER_BYTES ? 0 : start.readUInt32LE(pageBytesAt);
  const isPageSize = pageBytes >= PAGE_BYTES_MIN && pageBytes <= PAGE_BYTES_MAX;
  return isPageSize && isMeta(start) && isMeta(start.subarray(pageBytes));
};

const readStart = (file: string, bytesMax: number): Buffer => {
  let descriptor: number;
  try {
    descriptor = openSync(file, "r");
  } catch (error) {
    if (Object(error).code === "ENOENT") return Buffer.alloc(0);
    throw error;
  }
  try {
    const start = Buffer.alloc(bytesMax);
    return start.subarray(0, readSync(descriptor, start, 0, bytesMax, 0));
  } finally {
    closeSync(descriptor);
  }
};
