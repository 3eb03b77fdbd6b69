import { readEntry } from "@concordat/protocol";
import type { Database } from "../../database/database.js";
import { ALL_ENTRIES } from "../../database/key-space.js";
import { storedEntryOf } from "../../database/rows.js";
import { pagesIn } from "../../database/snapshot-reads.js";

/**
 * Returns whether any stored entry, including hidden entries, still has attribute values. A retiring site keeps the
 * values of an entry until the full node has every change in that entry.
 */
export const holdsValues = async ({ store, table }: Database): Promise<boolean> => {
  for await (const rows of pagesIn(store, ALL_ENTRIES)) {
    if (rows.some(({ value }) => readEntry(storedEntryOf(value).record, table.servers).attributes.size > 0))
      return true;
  }
  return false;
};
