import type { Row, Store } from "@concordat/storage";
import { ROWS_OF_SCHEMA } from "../database/key-space.js";
import { pagesIn } from "../database/snapshot-reads.js";

/** Estimates the disk space that rebuilding the stored indexes needs in addition to the space that they occupy. */
export const estimateRebuildBytes = async (store: Store): Promise<number> =>
  (WRITTEN_SHARE - 1) * (await storedIndexBytes(store));

export const storedIndexBytes = async (store: Store): Promise<number> => {
  let bytes = 0;
  for (const range of ROWS_OF_SCHEMA) for await (const rows of pagesIn(store, range)) bytes += bytesOf(rows);
  return bytes;
};

/**
 * The peak disk usage relative to the index size. The last sorted run rewrites half of all pages before the old ones
 * are freed.
 */
export const WRITTEN_SHARE = 1.5;

/** The storage overhead of a row in addition to its key and value, allowing for pages that are not full. */
const ROW_BYTES = 40;

export const bytesOf = (rows: readonly Row[]): number =>
  rows.reduce((sum, { key, value }) => sum + key.length + value.length + ROW_BYTES, 0);
