import { type DomainUuid, type ServerUuid, UUID_BYTES, uuidToBytes } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import type { Database } from "./database.js";
import { numberOfKey, SPACES, spareServersKey } from "./key-space.js";
import type { StoredLoss } from "./losses.js";
import { uuidsIn } from "./rows.js";
import type { SiteState } from "./site-state.js";
import { pagesIn } from "./snapshot-reads.js";

/*
 * No entry can be decoded without the server table, so one bad page could make every unsent write unreadable. The spare
 * rows are a second copy of that table and of the identity. They sort before the entries, and the originals sort after
 * the entries, so the two copies are on different pages.
 *
 * Only a store that checks its own files has spare rows, because no other store is salvaged.
 */

export interface SpareIdentity {
  readonly domainUuid: DomainUuid;
  readonly serverUuid: ServerUuid;
  readonly site: SiteState | undefined;
  readonly losses: readonly StoredLoss[];
}

const SERVERS_PER_ROW = 64;
const ROWS_PER_COMMIT = 1_024;

/** Returns the spare rows for a commit that extends the stored server table to `size` servers. */
export const spareOperations = (database: Database, size: number): Operation[] => {
  const { state, store, table, writerUuid } = database;
  const stored = state.ruv.size;
  if (size === stored || !store.integrity) return [];
  // A new server UUID enters the table with the node's next write.
  const operations = table.find(writerUuid) >= stored ? [identityOperation(database)] : [];
  for (let start = stored - (stored % SERVERS_PER_ROW); start < size; start += SERVERS_PER_ROW)
    operations.push(serversOperation(database, start, size));
  return operations;
};

/** Writes the identity and all missing spare rows into a database that has been copied. */
export const completeSpareRows = async (database: Database): Promise<void> => {
  const { state, store } = database;
  if (!store.integrity) return;
  const { size } = state.ruv;
  let operations = [identityOperation(database)];
  for (let start = 0; start < size; start += SERVERS_PER_ROW) {
    const [stored] = await store.getMany([spareServersKey(start)]);
    if (stored?.length === Math.min(SERVERS_PER_ROW, size - start) * UUID_BYTES) continue;
    if (operations.push(serversOperation(database, start, size)) < ROWS_PER_COMMIT) continue;
    await store.commit({ operations });
    operations = [];
  }
  await store.commit({ operations });
};

export const readSpareIdentity = async (store: Store): Promise<SpareIdentity | undefined> => {
  const [bytes] = await store.getMany([SPACES.spare.from]);
  return bytes && JSON.parse(new TextDecoder().decode(bytes));
};

/** Reads the spare server table. The array has holes where rows are missing. */
export const readSpareServers = async (store: Store): Promise<(ServerUuid | undefined)[]> => {
  const servers: ServerUuid[] = [];
  for await (const rows of pagesIn(store, { ...SPACES.spare, from: spareServersKey(0) }))
    for (const { key, value } of rows)
      for (const [at, server] of uuidsIn<ServerUuid>(value).entries()) servers[numberOfKey(key) + at] = server;
  return servers;
};

const identityOperation = ({ domainUuid, losses, serverUuid, site }: Database): Operation => ({
  key: SPACES.spare.from,
  value: new TextEncoder().encode(JSON.stringify({ domainUuid, serverUuid, site, losses } satisfies SpareIdentity)),
});

const serversOperation = ({ table }: Database, start: number, size: number): Operation => ({
  key: spareServersKey(start),
  value: joinedBytes(table.slice(start, Math.min(start + SERVERS_PER_ROW, size)).map(uuidToBytes)),
});
