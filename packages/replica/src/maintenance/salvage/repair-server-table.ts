import { newPackedRow, PACKED_ROW_BYTES, readPackedRow, type ServerList, type ServerUuid } from "@concordat/crdt";
import { PAGED_SERVERS_MAX } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import type { Random } from "../../api/ports.js";
import { EMPTY_ROW } from "../../database/database.js";
import { NUMBER_BYTES, numberOfKey, ruvKey, SPACES } from "../../database/key-space.js";
import { ruvRowBytes, ruvRowOf } from "../../database/rows.js";
import { newServerUuid } from "../../database/site-state.js";
import { pagesIn } from "../../database/snapshot-reads.js";
import { readSpareServers } from "../../database/spare-rows.js";

export interface MendedTable {
  /** The servers that are still known. A record that names any other index is unreadable. */
  readonly table: ServerList;
  /** The operations that fill the holes in the stored table, with rows that cover no change. */
  readonly operations: readonly Operation[];
}

/** Rebuilds the server table of a salvaged database from its surviving rows and its spare rows. */
export const repairServerTable = async (store: Store, random: Random): Promise<MendedTable> => {
  const table = await readSpareServers(store);
  const operations: Operation[] = [];
  const stored = new Set<ServerUuid>();
  const packed = newPackedRow();
  for await (const rows of pagesIn(store, SPACES.ruv)) {
    for (const { key, value } of rows) {
      const hasIndex = key.length === 1 + NUMBER_BYTES && numberOfKey(key) < PAGED_SERVERS_MAX;
      const isIntact = hasIndex && value.length === PACKED_ROW_BYTES && readPackedRow(value, 0, packed);
      const server = isIntact ? ruvRowOf(value).server : undefined;
      if (server === undefined || stored.has(server)) {
        operations.push({ key, value: undefined });
        continue;
      }
      table[numberOfKey(key)] = server;
      stored.add(server);
    }
  }
  for (const [index, server] of table.entries()) {
    if (server === undefined || !stored.has(server))
      operations.push({ key: ruvKey(index), value: ruvRowBytes(server ?? newServerUuid(random), EMPTY_ROW) });
  }
  return { table, operations };
};
