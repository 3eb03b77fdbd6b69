import type { Uuid } from "@concordat/crdt";
import { decodeText, encodeText } from "@concordat/protocol";
import type { Operation, Store } from "@concordat/storage";
import { entryKey, localNoteKey, localNotesFrom, NOTHING, nameOfLocalNoteKey } from "./key-space.js";
import { pagesIn } from "./snapshot-reads.js";

/** The notes that a commit writes, by name. `undefined` removes a note. */
export type WrittenLocalNotes = ReadonlyMap<string, string | undefined>;

/** The note of the retention job. Backups omit it, because it identifies one node as the owner of an archive. */
export const RETENTION_NOTE = "retention job";

/** The prefix of the notes that name the server UUIDs under which a node has owned the PostgreSQL bridge. */
export const BRIDGE_NOTE = "bridge ";

/** Matches the names of the notes that the imports of version 2.0 and earlier kept about entries, keys and batches. */
export const OBSOLETE_NOTE =
  /^(?:[\da-f-]{36}$|(?:form|wrote|reverted|undoing|keyed|keyless|reading) |unchanged exports$)/;

/** A row that exists if the database has ever had any notes. */
const HAS_NOTES: Operation = { key: localNoteKey(""), value: NOTHING };

export const localNoteOperations = (notes: WrittenLocalNotes): Operation[] => [
  ...(notes.size > 0 ? [HAS_NOTES] : []),
  ...[...notes].map(([name, text]) => ({
    key: localNoteKey(name),
    value: text === undefined ? text : encodeText(text),
  })),
];

export const readLocalNotes = async (
  store: Pick<Store, "getMany">,
  names: readonly string[],
): Promise<(string | undefined)[]> =>
  (await store.getMany(names.map(localNoteKey))).map((bytes) => bytes && decodeText(bytes, 0, bytes.length));

/** Removes the bridge's notes from a restored database, which may be another node's. Returns their names. */
export const removeBridgeNotes = async (store: Store): Promise<readonly string[]> => {
  const keys: Uint8Array[] = [];
  for await (const rows of pagesIn(store, localNotesFrom(BRIDGE_NOTE))) keys.push(...rows.map(({ key }) => key));
  if (keys.length > 0) await store.commit({ operations: keys.map((key) => ({ key, value: undefined })) });
  return keys.map(nameOfLocalNoteKey);
};

/** Copies the notes into the database that replaces `from`. A salvaged database still has obsolete notes. */
export const carryLocalNotes = async (from: Store, to: Store): Promise<void> => {
  if ((await from.getMany([HAS_NOTES.key]))[0] === undefined) return;
  for await (const rows of pagesIn(from, localNotesFrom("")))
    await to.commit({ operations: rows.filter(({ key }) => !OBSOLETE_NOTE.test(nameOfLocalNoteKey(key))) });
};

/** Returns the UUIDs for which `store` has neither an entry nor a tombstone. */
export const lackingIn = async (store: Store, uuids: readonly Uuid[]): Promise<readonly Uuid[]> => {
  const entries = uuids.length === 0 ? [] : await store.getMany(uuids.map(entryKey));
  return uuids.filter((_, at) => entries[at] === undefined);
};
