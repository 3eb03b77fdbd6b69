import { type EntryState, type ServerUuid, uuidFromBytes } from "@concordat/crdt";
import { readEntry } from "@concordat/protocol";
import type { OrderedTree } from "@concordat/storage";
import type { Disk } from "./disk.js";

/** First bytes of database keys; backups use the same ones (docs/internals/design/refresh-and-backup.md). */
const ENTRY = "e".charCodeAt(0);
const AGREED = "a".charCodeAt(0);
const VECTOR_ROW = "r".charCodeAt(0);
/** The size of the number before an entry's record, and of the one in a version vector row's key. */
const NUMBER_BYTES = 8;

/** All states that this replica could send to a partner, including tombstones. */
export const storedStates = (disk: Disk): EntryState[] => {
  const tree = currentTree(disk);
  const servers = serversIn(tree);
  const states: EntryState[] = [];
  tree.scan(spaceOf(ENTRY), (_key, value) => {
    states.push(readEntry(value.subarray(NUMBER_BYTES), servers));
    return true;
  });
  return states;
};

/** Up to when the disk says that any partner had the changes of `server`, its own, in microseconds. */
export const storedAgreement = (disk: Disk, server: ServerUuid): number => {
  let micros = 0;
  currentTree(disk).scan(spaceOf(AGREED), (key, value) => {
    const until = Number(new DataView(value.buffer, value.byteOffset).getBigUint64(0));
    if (uuidFromBytes<ServerUuid>(key, 1) !== server) micros = Math.max(micros, until);
    return true;
  });
  return micros;
};

const currentTree = (disk: Disk): OrderedTree => disk.tree(disk.current ?? "");

/** Records refer to a server by its index among the version vector's rows. */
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
