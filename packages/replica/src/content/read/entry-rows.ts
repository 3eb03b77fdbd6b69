import type { ServerUuid, Uuid } from "@concordat/crdt";
import { readEntry } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import type { Entry } from "../../api/entry.js";
import { NO_MERGES } from "../../database/constraint-index.js";
import { numberOfKey, SPACES, uuidAtEnd } from "../../database/key-space.js";
import { ruvRowOf, storedEntryOf } from "../../database/rows.js";
import { pagesIn } from "../../database/snapshot-reads.js";
import { unitedRowOf } from "../../database/united-rows.js";
import { liveView } from "../../schema/view/entry-view.js";

/** `undefined` for a deleted entry. */
export interface EntryRow {
  readonly uuid: Uuid;
  readonly entry: Entry | undefined;
}

/** Call it in the order of the commits. */
export type EntryRowReader = (operations: readonly Operation[]) => EntryRow[];

/**
 * Reads entries from the rows of `store`, a replica's database; for stores that also keep readable entries, such as a
 * table of JSON. The entries include hidden values, and leave a program's own merge kinds unread.
 */
export const entryRowReader = async (store: Pick<Store, "snapshot">): Promise<EntryRowReader> => {
  const servers: ServerUuid[] = [];
  /** Uuids that were created more than once: the row of one creation says nothing of the entry. */
  const united = new Set<Uuid>();
  const note = (rows: readonly Operation[]): void => {
    for (const { key, value } of rows) {
      if (key[0] === SPACES.ruv.byte && value) servers[numberOfKey(key)] = ruvRowOf(value).server;
      if (key[0] === SPACES.together.byte) united[value ? "add" : "delete"](uuidAtEnd(key));
    }
  };
  for (const range of [SPACES.ruv, SPACES.together]) for await (const rows of pagesIn(store, range)) note(rows);
  return (operations) => {
    // A record may name a server that its own commit announces.
    note(operations);
    return operations.flatMap(({ key, value }) => {
      if (key[0] === SPACES.entry.byte) return united.has(uuidAtEnd(key)) ? [] : [entryRow(key, value, servers)];
      if (key[0] !== SPACES.together.byte || value === undefined) return [];
      // The one entry of all creations, and no other. This row comes after theirs.
      const { later, shown } = unitedRowOf(value);
      return [...later.map((uuid) => ({ uuid, entry: undefined })), entryRow(key, shown, servers)];
    });
  };
};

const entryRow = (key: Uint8Array, value: Uint8Array | undefined, servers: readonly ServerUuid[]): EntryRow => {
  const state = value && readEntry(storedEntryOf(value).record, servers);
  return { uuid: uuidAtEnd(key), entry: state?.conflictOf ? undefined : liveView(state, NO_MERGES) };
};
