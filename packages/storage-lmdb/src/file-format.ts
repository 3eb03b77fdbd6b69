import type { Row } from "@concordat/storage";
import { uncheckedRows } from "./checked-rows.js";
import { openReadOnlyEnvironment } from "./environment.js";
import { readableRuns } from "./leaf-rows.js";
import { PageFile } from "./page-file.js";
import { isLayoutKnown, isOriginalFreeList, META_PAGES } from "./page-layout.js";
import { EMPTY } from "./row-bytes.js";
import { hasValidChecksum } from "./row-checksum.js";
import { withSectorFile } from "./sector-file.js";
import { yieldIfBusy } from "./thread-share.js";
import { TreeWalk } from "./tree-walk.js";

/** The number of rows without a valid checksum that prove that a file has no checksums. */
const SAMPLE_ROWS = 256;
const FEW_ROWS = 2;

/**
 * Returns whether the rows of a closed LMDB file have checksums, or `undefined` if it has no readable rows. The rows
 * themselves decide, so that a lost or hand-written CURRENT file cannot cause them to be misread.
 *
 * @param areExpected Decides for a file with so few rows that damage could have spoiled all their checksums.
 */
export const detectChecksums = (path: string, areExpected = false): Promise<boolean | undefined> =>
  withSectorFile(path, async (file) => {
    if (file.size() === 0) return undefined;
    if (isLayoutKnown()) return haveChecksums(someRowsOf(new PageFile(file)), areExpected);
    const environment = await openReadOnlyEnvironment(path);
    try {
      return haveChecksums(uncheckedRows(environment, EMPTY), areExpected);
    } finally {
      await environment.close();
    }
  });

/**
 * Returns whether lmdb 3 has written the free list of a closed LMDB file with a known layout, in a form that lmdb 2.9
 * cannot use. Damage is left to the page check.
 */
export const hasForeignFreeList = (path: string): Promise<boolean> =>
  withSectorFile(path, async (file) => {
    const pages = new PageFile(file);
    const meta = pages.newestMeta();
    for (const step of meta ? new TreeWalk(pages, meta, false).freeList() : []) {
      if (step.kind === "rows" && !step.rows.every(({ value }) => isOriginalFreeList(value))) return true;
      await yieldIfBusy();
    }
    return false;
  });

const haveChecksums = (rows: Iterable<Row>, areExpected: boolean): boolean | undefined => {
  let [seen, valid] = [0, 0];
  for (const { key, value } of rows) {
    seen += 1;
    if (hasValidChecksum(key, value)) valid += 1;
    // One row in four billion matches by chance, so require a second row.
    if (valid === 2) return true;
    if (seen === SAMPLE_ROWS) return false;
  }
  return seen === 0 ? undefined : valid > 0 || (areExpected && seen <= FEW_ROWS);
};

/** Yields the rows of the tree. If the tree is damaged, it continues with the rows of any leaf. */
function* someRowsOf(pages: PageFile): Generator<Row> {
  const meta = pages.newestMeta();
  let isDamaged = meta === undefined;
  for (const step of meta ? new TreeWalk(pages, meta, false).rows() : []) {
    if (step.kind === "rows") yield* step.rows;
    else isDamaged = true;
  }
  if (!isDamaged) return;
  for (let number = META_PAGES; number < pages.pageCount; number += 1) yield* readableRuns(pages, number, false).flat();
}
