import type { Row } from "@concordat/storage";
import type { PageFile } from "./page-file.js";
import {
  candidateNodes,
  isFreeListKey,
  isPage,
  listedNodes,
  type PageNode,
  parseNodes,
  transactionOfPage,
} from "./page-layout.js";
import { hasValidChecksum } from "./row-checksum.js";
import { ALL_KEYS, areOrdered } from "./tree-walk.js";

/**
 * Returns the readable rows of a leaf that may be damaged or outdated, as runs of adjacent rows. When the leaf was
 * written, there was no other row between the first and the last row of a run.
 */
export const readableRuns = (pages: PageFile, number: number, hasChecksums: boolean): Row[][] => {
  const page = pages.read(number);
  const rowOf = rowReader(pages, page, hasChecksums);
  const rows = isPage(page, number, "leaf") ? parseNodes(page, "leaf")?.map(rowOf) : undefined;
  if (rows && areOrdered(rows.filter(isDefined), ALL_KEYS)) return splitAtMissing(rows);
  const found = hasChecksums ? candidateNodes(page).map(rowOf).filter(isDefined) : [];
  return found.map((row) => [row]);
};

/** Returns the rows that the header of a leaf lists. `undefined` stands for any number of unreadable rows. */
export const listedRows = (pages: PageFile, number: number, hasChecksums: boolean): (Row | undefined)[] => {
  const page = pages.read(number);
  if (!isPage(page, number, "leaf")) return [undefined];
  const rowOf = rowReader(pages, page, hasChecksums);
  // A malformed leaf may have more rows than it lists.
  const nodes = parseNodes(page, "leaf") ?? [...(hasChecksums ? listedNodes(page) : []), undefined];
  return nodes.map((node) => node && rowOf(node));
};

const rowReader = (pages: PageFile, leaf: Buffer, hasChecksums: boolean): ((node: PageNode) => Row | undefined) => {
  const transaction = transactionOfPage(leaf);
  return (node) => {
    const value = pages.valueOf(node, hasChecksums ? Number.POSITIVE_INFINITY : transaction);
    if (value === undefined) return undefined;
    const isRow = hasChecksums ? hasValidChecksum(node.key, value) : !isFreeListKey(node.key, transaction);
    return isRow ? { key: node.key, value } : undefined;
  };
};

export const isDefined = (row: Row | undefined): row is Row => row !== undefined;

const splitAtMissing = (rows: readonly (Row | undefined)[]): Row[][] => {
  const runs: Row[][] = [[]];
  for (const row of rows) {
    if (row === undefined) runs.push([]);
    else runs.at(-1)?.push(row);
  }
  return runs.filter((run) => run.length > 0);
};
