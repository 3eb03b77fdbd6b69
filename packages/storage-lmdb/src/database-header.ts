import { closeSync, openSync, readSync, statSync } from "node:fs";
import { StorageError } from "@concordat/storage";

/** The range of page sizes that LMDB supports. A file starts with two meta pages. */
const PAGE_BYTES_MIN = 256;
const PAGE_BYTES_MAX = 65_536;
const MAGIC_AT = 24;
const VERSION_AT = 28;
const PAGE_BYTES_AT = 48;
/** The offsets of the page counts for the free list and for the main tree. */
const PAGE_COUNTS_AT = [56, 104];
const HEADER_BYTES = 128;

const MAGIC = 0xbeefc0de;
const VERSION = 2;

/**
 * Throws `store_corrupt` unless `file` is missing, empty, or an untruncated LMDB file of the supported version. LMDB's
 * own checks are weaker: lmdb 3.5.9 opens a file with only one meta page, and crashes the process if the page size is
 * 0.
 */
export const assertDatabaseHeader = (file: string): void => {
  if (!isDatabaseFile(file))
    throw new StorageError(
      "store_corrupt",
      `${file} is not an LMDB file of version ${VERSION}. Restore a backup, or remove the file.`,
    );
  const start = readStart(file, PAGE_BYTES_MAX + HEADER_BYTES);
  if (start.length === 0) return;
  const bytes = statSync(file).size;
  const bytesMin = bytesInUse(start);
  if (bytes >= bytesMin) return;
  throw new StorageError(
    "store_corrupt",
    `${file} is truncated: it has ${bytes} bytes, but should have at least ${bytesMin}. Copy it again, restore a backup, or refresh from a partner.`,
  );
};

/**
 * Returns the minimum file size implied by the page counts in the meta pages. Reading beyond the end of a truncated
 * file would crash the process.
 */
const bytesInUse = (start: Buffer): number => {
  const pageBytes = start.readUInt32LE(PAGE_BYTES_AT);
  const pages = [start, start.subarray(pageBytes)].map((meta) =>
    PAGE_COUNTS_AT.flatMap((at) => [at, at + 8, at + 16]).reduce(
      (sum, at) => sum + Number(meta.readBigUInt64LE(at)),
      2,
    ),
  );
  return Math.max(...pages) * pageBytes;
};

/** Returns whether `file` is missing, empty, or starts with the header of a supported LMDB file. */
export const isDatabaseFile = (file: string): boolean => {
  const start = readStart(file, PAGE_BYTES_MAX + HEADER_BYTES);
  if (start.length === 0) return true;
  const pageBytes = start.length < HEADER_BYTES ? 0 : start.readUInt32LE(PAGE_BYTES_AT);
  const isPageSize = pageBytes >= PAGE_BYTES_MIN && pageBytes <= PAGE_BYTES_MAX;
  return isPageSize && isMeta(start) && isMeta(start.subarray(pageBytes));
};

const isMeta = (page: Buffer): boolean =>
  page.length >= HEADER_BYTES && page.readUInt32LE(MAGIC_AT) === MAGIC && page.readUInt32LE(VERSION_AT) === VERSION;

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
