import type { ServerUuid } from "@concordat/crdt";
import { encodeEntry, joinedBytes, readEntry } from "@concordat/protocol";
import type { Row, Store } from "@concordat/storage";
import { combinedRowOf } from "../database/combined-rows.js";
import { NOTHING, ruvKey, SPACES } from "../database/key-space.js";
import { ruvRowOf, storedEntryOf } from "../database/rows.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { hexadecimal } from "../runtime/hexadecimal.js";

/**
 * Returns all rows of a store as sorted strings, with the servers renumbered in the order of their UUIDs.
 *
 * A node numbers servers as it first encodes their changes, and a pull merges the entries that need no decoding first.
 * Two equivalent runs can therefore assign different numbers. Encoding a record again would hide an irregular encoding,
 * so the caller should also run `verify`, which reports such a record.
 */
export const comparableRows = async (store: Store): Promise<string[]> => {
  const rows: Row[] = [];
  for await (const page of pagesIn(store, { from: NOTHING })) rows.push(...page);
  const servers = rows.filter(({ key }) => key[0] === SPACES.ruv.byte).map(({ value }) => ruvRowOf(value).server);
  const sorted = servers.toSorted();
  const indexOf = (server: ServerUuid): number => sorted.indexOf(server);
  const renumber = ({ key, value }: Row): readonly Uint8Array[] => {
    if (key[0] === SPACES.ruv.byte) return [ruvKey(indexOf(ruvRowOf(value).server)), value];
    const isCombined = key[0] === SPACES.together.byte;
    if (!isCombined && key[0] !== SPACES.entry.byte) return [key, value];
    const { record } = storedEntryOf(isCombined ? combinedRowOf(value).visible : value);
    return [key, joinedBytes([value.subarray(0, -record.length), encodeEntry(readEntry(record, servers), indexOf)])];
  };
  return rows.map((row) => renumber(row).map(hexadecimal).join(" ")).sort();
};
