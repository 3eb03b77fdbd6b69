import { type EntryState, type ServerUuid, UUID_BYTES, uuidToBytes } from "@concordat/crdt";
import { type EntryLimits, encodeEntry, joinedBytes, readEntry, validateEntry } from "@concordat/protocol";
import type { CreateHash } from "../api/ports.js";
import type { ContentDigest } from "../api/reading.js";
import { messageOf, ReplicaError } from "../api/replica-error.js";
import type { Database } from "../database/database.js";
import { ALL_ENTRIES } from "../database/key-space.js";
import { uuidsIn } from "../database/rows.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { stateOf } from "../database/stored-state.js";
import { bufferOf, hexadecimal } from "../runtime/hexadecimal.js";

/** Counts all entries and computes the SHA-256 of their merged states, in UUID order. */
export const digestContent = async (database: Database, createHash: CreateHash): Promise<ContentDigest> => {
  const hash = createHash();
  const counts = { live: 0, tombstone: 0 };
  for await (const rows of pagesIn(database.store, ALL_ENTRIES)) {
    for (const { value } of rows) {
      const state = stateOf(database, value);
      counts[state.kind] += 1;
      hash.update(neutralRecord(state));
    }
  }
  return { liveEntries: counts.live, tombstones: counts.tombstone, sha256: hexadecimal(hash.digest()) };
};

/**
 * Encodes an entry in a form that is identical on all replicas. The encoding ends with its own list of servers, instead
 * of referring to a replica's server table. See section 8 of the protocol.
 */
export const neutralRecord = (state: EntryState): Uint8Array => {
  const { record, servers } = recordWithServers(state);
  return joinedBytes([record, ...servers]);
};

/** Encodes a state with its own server table. The record refers to the UUIDs in `servers` by index. */
const recordWithServers = (state: EntryState): { record: Uint8Array; servers: Uint8Array[] } => {
  const indexes = new Map<ServerUuid, number>();
  const record = encodeEntry(state, (server) => {
    const index = indexes.get(server) ?? indexes.size;
    indexes.set(server, index);
    return index;
  });
  return { record, servers: Array.from(indexes.keys(), uuidToBytes) };
};

/** A portable state consists of this format byte, the number of servers (2 bytes), their UUIDs, and the record. */
const FORMAT = 1;
const HEADER_BYTES = 3;

/** Encodes an entry's state as a self-contained string that any replica can read. */
export const portableState = (state: EntryState): string => {
  const { record, servers } = recordWithServers(state);
  const header = Uint8Array.of(FORMAT, servers.length >> 8, servers.length & 0xff);
  return bufferOf(joinedBytes([header, ...servers, record])).toString("base64");
};

/**
 * Decodes a string from `portableState`.
 *
 * @throws ReplicaError `invalid_change` if the string is invalid.
 */
export const stateOfText = (text: string, limits: EntryLimits): EntryState => {
  try {
    const bytes = new Uint8Array(Buffer.from(text, "base64"));
    if (bytes[0] !== FORMAT) throw new Error(`It has format ${bytes[0]}, but this version reads format ${FORMAT}.`);
    const end = HEADER_BYTES + (((bytes[1] ?? 0) << 8) | (bytes[2] ?? 0)) * UUID_BYTES;
    const [servers, record] = [uuidsIn<ServerUuid>(bytes.subarray(HEADER_BYTES, end)), bytes.subarray(end)];
    validateEntry(record, servers, limits);
    return readEntry(record, servers);
  } catch (cause) {
    throw new ReplicaError("invalid_change", `Cannot read the state of a discarded entry: ${messageOf(cause)}`, {
      cause,
    });
  }
};
