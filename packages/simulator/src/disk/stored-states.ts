import { type EntryState, type ServerUuid, uuidFromBytes } from "@concordat/crdt";
import { readEntry } from "@concordat/protocol";
import { isWriterOf } from "@concordat/replica";
import type { OrderedTree } from "@concordat/storage";
import type { Disk } from "./disk.js";

/**
 * The prefix bytes of database keys. Backups use the same prefixes (packages/replica/src/maintenance/backup/README.md).
 */
const ENTRY = "e".charCodeAt(0);
const AGREED = "a".charCodeAt(0);
const VECTOR_ROW = "r".charCodeAt(0);
/**
 * The size in bytes of the number that precedes an entry's record. The number in the key of a version vector row has
 * the same size.
 */
const NUMBER_BYTES = 8;

/** History records are stored as tombstones whose UUIDs begin with `ffffffff`, so they follow all entries. */
const FIRST_RECORD = Uint8Array.of(ENTRY, 0xff, 0xff, 0xff, 0xff);

/** Returns all entry states that this replica could send to a partner, including tombstones but not history records. */
export const storedStates = (disk: Disk): EntryState[] => {
  const tree = currentTree(disk);
  const servers = serversIn(tree);
  const states: EntryState[] = [];
  tree.scan({ ...spaceOf(ENTRY), to: FIRST_RECORD }, (_key, value) => {
    states.push(readEntry(value.subarray(NUMBER_BYTES), servers));
    return true;
  });
  return states;
};

/** A history record, in both its decoded and its stored form. */
export interface StoredRecord {
  readonly state: EntryState;
  readonly bytes: Uint8Array;
}

export const storedRecords = (disk: Disk): StoredRecord[] => {
  const tree = currentTree(disk);
  const servers = serversIn(tree);
  const records: StoredRecord[] = [];
  tree.scan({ ...spaceOf(ENTRY), from: FIRST_RECORD }, (_key, value) => {
    const bytes = value.subarray(NUMBER_BYTES);
    records.push({ state: readEntry(bytes, servers), bytes });
    return true;
  });
  return records;
};

/**
 * Returns the latest timestamp up to which any partner has confirmed the changes made by `server`, in microseconds, as
 * stored on the disk. `server` is the disk's own server UUID.
 */
export const storedAgreement = (disk: Disk, server: ServerUuid): number => {
  let micros = 0;
  currentTree(disk).scan(spaceOf(AGREED), (key, value) => {
    const until = Number(new DataView(value.buffer, value.byteOffset).getBigUint64(0));
    if (uuidFromBytes<ServerUuid>(key, 1) !== server) micros = Math.max(micros, until);
    return true;
  });
  return micros;
};

/** Returns the writers in the disk's version vector that belong to the same node as `server`, oldest first. */
export const storedWriters = (disk: Disk, server: ServerUuid): ServerUuid[] =>
  serversIn(currentTree(disk)).filter((writer) => isWriterOf(server, writer));

const currentTree = (disk: Disk): OrderedTree => disk.tree(disk.current ?? "");

/** Returns the server UUIDs by index. Records refer to a server by its index among the rows of the version vector. */
const serversIn = (tree: OrderedTree): ServerUuid[] => {
  const servers: ServerUuid[] = [];
  tree.scan(spaceOf(VECTOR_ROW), (key, value) => {
    const index = new DataView(key.buffer, key.byteOffset).getUint32(1 + NUMBER_BYTES - 4);
    servers[index] = uuidFromBytes<ServerUuid>(value);
    return true;
  });
  return servers;
};

const spaceOf = (letter: number) => ({ from: Uint8Array.of(letter), to: Uint8Array.of(letter + 1) });
