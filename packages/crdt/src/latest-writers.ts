import { type PackedRow, seenOf, unpackRow } from "./packed-row.js";
import { type PartedRuv, packedRowsOf } from "./parted-ruv.js";
import type { RuvRow } from "./ruv.js";
import type { ServerUuid } from "./uuid.js";

/** All of a node's writer UUIDs end with the same two 32-bit words. */
const [NODE_HIGH, NODE_LOW] = [2, 3];

/**
 * Returns the version vector row for each node's most recent writer UUID. Rows that cover no changes are omitted. This
 * function reads every row, but creates objects only for the returned rows.
 *
 * @internal
 */
export const latestWriterRows = (ruv: PartedRuv): [ServerUuid, RuvRow][] => {
  const byLowWord = new Map<number | undefined, Map<number | undefined, PackedRow>>();
  for (const row of packedRowsOf(ruv)) {
    if (seenOf(row) === 0) continue;
    const byHighWord = byLowWord.get(row[NODE_LOW]) ?? new Map<number | undefined, PackedRow>();
    const latest = byHighWord.get(row[NODE_HIGH]);
    if (latest === undefined) byLowWord.set(row[NODE_LOW], byHighWord.set(row[NODE_HIGH], row.slice()));
    else if (seenOf(row) > seenOf(latest)) latest.set(row);
  }
  return [...byLowWord.values()].flatMap((byHighWord) => Array.from(byHighWord.values(), unpackRow));
};
