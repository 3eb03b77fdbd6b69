import { parseUuid, type Uuid } from "@concordat/crdt";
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

/**
 * Returns the changes to the notes of purged entries. Each note is truncated to its first line, or removed if that line
 * is empty.
 */
export const localNotesAfterPurge = async (store: Store, purged: readonly Uuid[]): Promise<WrittenLocalNotes> => {
  const lines = purged.length === 0 ? [] : (await readLocalNotes(store, purged)).map((text) => text?.split("\n", 1)[0]);
  return new Map(purged.flatMap((uuid, at) => (lines[at] === undefined ? [] : [[uuid, lines[at] || undefined]])));
};

/**
 * Copies the notes into the database that replaces `from`. If the replacement lacks an entry, the entry's note is
 * truncated as it would be after a purge. The note is dropped if the entry is only missing because the replacement is
 * an older backup, or because damage has destroyed the entry.
 */
export const carryLocalNotes = async (
  from: Store,
  to: Store,
  { isBackup = false, mayHaveLost }: { readonly isBackup?: boolean; readonly mayHaveLost: boolean | undefined },
): Promise<void> => {
  if ((await from.getMany([HAS_NOTES.key]))[0] === undefined) return;
  for await (const rows of pagesIn(from, localNotesFrom(""))) {
    const uuids = rows.flatMap(({ key }) => parseUuid(nameOfLocalNoteKey(key)) ?? []);
    const lacking = await lackingIn(to, uuids);
    const left = await localNotesAfterPurge(from, isBackup ? await lackingIn(from, lacking) : lacking);
    const gone = new Map<string, string | undefined>(lacking.map((uuid) => [uuid, left.get(uuid)]));
    if (mayHaveLost) for (const uuid of await lostIn(from, lacking)) gone.set(uuid, undefined);
    const kept = rows.filter(({ key }) => !gone.has(nameOfLocalNoteKey(key)));
    await to.commit({ operations: [...kept, ...localNoteOperations(gone)] });
  }
};

/** Returns the entries that are missing although no purge has truncated their notes. */
const lostIn = async (store: Store, uuids: readonly Uuid[]): Promise<readonly Uuid[]> => {
  const lacking = await lackingIn(store, uuids);
  const notes = await readLocalNotes(store, lacking);
  return lacking.filter((_, at) => notes[at]?.includes("\n"));
};

/** Returns the UUIDs for which `store` has neither an entry nor a tombstone. */
export const lackingIn = async (store: Store, uuids: readonly Uuid[]): Promise<readonly Uuid[]> => {
  const entries = uuids.length === 0 ? [] : await store.getMany(uuids.map(entryKey));
  return uuids.filter((_, at) => entries[at] === undefined);
};
