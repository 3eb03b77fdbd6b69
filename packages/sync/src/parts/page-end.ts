import type { Uuid } from "@concordat/replica";
import type { Item, PartContent } from "./part.js";

/** Sorts after every UUID. */
export const NO_END = "g";

/** A client stores its entries in this many rows, by the first two digits of their UUIDs. */
const CLIENT_ROWS = 256;

/** A part of which the client has only the entries up to `cursor`. */
export interface Download {
  readonly part: PartContent;
  readonly cursor: string;
}

/**
 * Returns the UUID prefix before which a page ends in all of these parts. Every part spans all of the client's rows, so
 * sending one part after another would make the client rewrite its whole store for each page.
 */
export const findPageEnd = (downloads: readonly Download[], pageBytes: number): string => {
  if (downloads.reduce((sum, { part }) => sum + part.length, 0) <= pageBytes) return NO_END;
  const queues = downloads.map(({ cursor, part }) => ({ part, due: part.uuidsAfter(cursor), next: 0 }));
  let bytes = 0;
  for (let row = 0; row < CLIENT_ROWS; row += 1) {
    const [end, isFirstRow] = [prefixOf(row + 1), bytes === 0];
    for (const queue of queues)
      for (; bytes <= pageBytes && (queue.due[queue.next] ?? end) < end; queue.next += 1)
        bytes += (queue.part.itemOf(queue.due[queue.next] as Uuid) as Item).length;
    // A row that is larger than a page takes several pages.
    if (bytes > pageBytes) return isFirstRow ? end : prefixOf(row);
  }
  return NO_END;
};

const prefixOf = (row: number): string => (row < CLIENT_ROWS ? row.toString(16).padStart(2, "0") : NO_END);
