import { type ServerList, ServerTable, type ServerUuid, type Uuid, uuidFromBytes } from "@concordat/crdt";
import { readEntry } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import type { Entry } from "../api/entry.js";
import { combinedRowOf } from "../database/combined-rows.js";
import { NO_MERGES } from "../database/constraint-index.js";
import { numberBytes, numberOfKey, SPACES, uuidAtEnd } from "../database/key-space.js";
import { storedEntryOf } from "../database/rows.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { liveView } from "../view/entry-view.js";

/** An entry that a commit has written. `entry` is `undefined` if it was deleted. */
export interface EntryRow {
  readonly uuid: Uuid;
  readonly entry: Entry | undefined;
}

/** Extracts the written entries from the operations of one commit. Commits must be passed in order. */
export type EntryRowReader = (operations: readonly Operation[]) => EntryRow[];

/**
 * Creates a reader that decodes entries from the commits to a replica's `store`. It is meant for storage adapters that
 * also keep a readable copy, such as a table of JSON. The entries include hidden values, and custom merge types are
 * left unread.
 *
 * A restore or a compaction can commit entries before the list of servers. Such entries have correct values and times,
 * but their change IDs and their `version` are based on placeholders for the servers.
 */
export const entryRowReader = async (store: Pick<Store, "snapshot">): Promise<EntryRowReader> => {
  const servers = new ServerTable();
  /**
   * The UUIDs that were created more than once. For such a UUID, the row of a single creation does not describe the
   * whole entry.
   */
  const combined = new Set<Uuid>();
  const observe = (rows: readonly Operation[]): void => {
    const added: ServerUuid[] = [];
    for (const { key, value } of rows) {
      const isAdded = key[0] === SPACES.ruv.byte && numberOfKey(key) >= servers.length;
      if (isAdded && value) added[numberOfKey(key) - servers.length] = uuidFromBytes(value);
      if (key[0] === SPACES.together.byte) combined[value ? "add" : "delete"](uuidAtEnd(key));
    }
    // The rows of one commit may come in any order.
    for (const server of added) servers.indexOf(server);
  };
  for (const range of [SPACES.ruv, SPACES.together]) for await (const rows of pagesIn(store, range)) observe(rows);
  return (operations) => {
    // Process the metadata first, because a record may refer to a server that the same commit adds.
    observe(operations);
    return operations.flatMap(({ key, value }) => {
      if (key[0] === SPACES.entry.byte) return combined.has(uuidAtEnd(key)) ? [] : [entryRow(key, value, servers)];
      if (key[0] !== SPACES.together.byte || value === undefined) return [];
      // Report the combined entry, and drop the later creations. In a commit, this row comes after the rows of the
      // creations.
      const { later, visible } = combinedRowOf(value);
      return [...later.map((uuid) => ({ uuid, entry: undefined })), entryRow(key, visible, servers)];
    });
  };
};

/** Each unknown server gets its own placeholder, because a counter has one total for each server. */
const withPlaceholders = (servers: ServerTable): ServerList => ({
  length: servers.length,
  at: (index) => servers.at(index) ?? uuidFromBytes(numberBytes(0, index)),
});

const entryRow = (key: Uint8Array, value: Uint8Array | undefined, servers: ServerTable): EntryRow => {
  const state = value && readEntry(storedEntryOf(value).record, withPlaceholders(servers));
  return { uuid: uuidAtEnd(key), entry: state?.conflictOf ? undefined : liveView(state, NO_MERGES) };
};
