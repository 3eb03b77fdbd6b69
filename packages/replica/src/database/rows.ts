import {
  type Lineage,
  type RuvRow,
  type ServerUuid,
  UUID_BYTES,
  type Uuid,
  uuidFromBytes,
  uuidToBytes,
} from "@concordat/crdt";
import { type Cursor, DEFAULT_LIMITS, type EntryLimits, joinedBytes, type ProtocolLimits } from "@concordat/protocol";
import type { Operation } from "@concordat/storage";
import {
  historyKey,
  NOTHING,
  NUMBER_BYTES,
  numberBytes,
  numbersOf,
  readNumber,
  tsOfHistoryKey,
  uuidAtEnd,
  withdrawnKey,
} from "./key-space.js";

const HASH_BYTES = 8;
export const COMMIT_NAME_BYTES = 8;
const CURSOR_BYTES = NUMBER_BYTES + COMMIT_NAME_BYTES;
const SCAN_CURSOR_BYTES = CURSOR_BYTES + NUMBER_BYTES + UUID_BYTES;
const WRITTEN_BYTES = UUID_BYTES + NUMBER_BYTES + HASH_BYTES;
/** The sizes that a cursor's row can have. */
export const CURSOR_ROW_BYTES = [CURSOR_BYTES, SCAN_CURSOR_BYTES].flatMap((bytes) => [bytes, bytes + WRITTEN_BYTES]);

export interface Head {
  readonly sequence: number;
  readonly commit: Uint8Array;
}

export const NO_HEAD: Head = { sequence: 0, commit: new Uint8Array(8) };

/** The feed number of an entry that was copied by a refresh and has not changed since. */
export const NOT_IN_FEED = 0;

/** The row of an entry: its feed number, and its record in the same encoding as on the wire. */
export interface StoredEntry {
  readonly sequence: number;
  readonly record: Uint8Array;
}

/**
 * Returns the limits for stored entries. Stored entries have no size limit, because merging can make an entry larger
 * than any single write.
 */
export const storedEntryLimits = (limits: ProtocolLimits = DEFAULT_LIMITS): EntryLimits => ({
  ...limits,
  entryBytesMax: Number.MAX_SAFE_INTEGER,
});

/** The offset of the record within an entry's row. */
export const RECORD_OFFSET = NUMBER_BYTES;

/** Splits an entry's row. The record is a view of `bytes`, not a copy. */
export const storedEntryOf = (bytes: Uint8Array): StoredEntry => ({
  sequence: readNumber(bytes, 0),
  record: bytes.subarray(RECORD_OFFSET),
});

export const ruvRowBytes = (server: ServerUuid, { seen, purged, lineage }: RuvRow): Uint8Array =>
  joinedBytes([uuidToBytes(server), numberBytes(seen, purged, lineage.at), hashBytes(lineage.hash)]);

/** Splits a value into views that are each `bytes` bytes long. */
export const partsOf = (value: Uint8Array, bytes: number): Uint8Array[] =>
  Array.from({ length: value.length / bytes }, (_, at) => value.subarray(at * bytes, (at + 1) * bytes));

export const uuidsIn = <U extends Uuid = Uuid>(value: Uint8Array): U[] =>
  Array.from({ length: value.length / UUID_BYTES }, (_, at) => uuidFromBytes<U>(value, at * UUID_BYTES));

/**
 * This array is reused, because creating a view of a new array moves it off the heap, which costs more than encoding
 * the rest of the row.
 */
const SCRATCH_HASH = new Uint8Array(HASH_BYTES);
const SCRATCH_HASH_VIEW = new DataView(SCRATCH_HASH.buffer);

/** Encodes the hash of a lineage. */
const hashBytes = (hash: bigint): Uint8Array => {
  SCRATCH_HASH_VIEW.setBigUint64(0, hash);
  return SCRATCH_HASH.slice();
};

export const lineageHashOf = (value: Uint8Array, offset = 0): bigint =>
  new DataView(value.buffer, value.byteOffset).getBigUint64(offset);

export type ServerRow = { readonly server: ServerUuid; readonly row: RuvRow };

export const ruvRowOf = (bytes: Uint8Array): ServerRow => {
  const [seen = 0, purged = 0, at = 0] = numbersOf(bytes.subarray(UUID_BYTES));
  const hash = lineageHashOf(bytes, UUID_BYTES + 3 * NUMBER_BYTES);
  return { server: uuidFromBytes<ServerUuid>(bytes), row: { seen, purged, lineage: { at, hash } } };
};

export const cursorBytes = ({ sequence, commit, scan, written = NOTHING }: Cursor): Uint8Array => {
  const scanned = scan ? [numberBytes(scan.sequence), uuidToBytes(scan.uuid)] : [];
  return joinedBytes([numberBytes(sequence), commit, ...scanned, written]);
};

export const cursorOf = (server: ServerUuid, bytes: Uint8Array): Cursor => {
  const end = bytes.length > SCAN_CURSOR_BYTES ? bytes.length - WRITTEN_BYTES : bytes.length;
  return {
    server,
    sequence: readNumber(bytes, 0),
    commit: bytes.slice(NUMBER_BYTES, CURSOR_BYTES),
    scan:
      end === SCAN_CURSOR_BYTES
        ? { sequence: readNumber(bytes, CURSOR_BYTES), uuid: uuidAtEnd(bytes.subarray(0, end)) }
        : undefined,
    written: end < bytes.length ? bytes.slice(end) : undefined,
  };
};

/** Encodes a writer's last commit for `Cursor.written`. */
export const encodeWritten = (writer: ServerUuid, { at, hash }: Lineage): Uint8Array =>
  joinedBytes([uuidToBytes(writer), numberBytes(at), hashBytes(hash)]);

export const decodeWritten = (bytes: Uint8Array): { readonly writer: ServerUuid; readonly lineage: Lineage } => ({
  writer: uuidFromBytes<ServerUuid>(bytes),
  lineage: { at: readNumber(bytes, UUID_BYTES), hash: lineageHashOf(bytes, UUID_BYTES + NUMBER_BYTES) },
});

/** The size of a history row in an earlier format, which lacks `sinceMicros`. */
const SHORT_COMMIT_BYTES = HASH_BYTES + NUMBER_BYTES;
const COMMIT_BYTES = SHORT_COMMIT_BYTES + NUMBER_BYTES;

export interface OwnCommit {
  readonly lineage: Lineage;
  /**
   * The time of the commit's first change in microseconds, or 0 if it is unknown. `lineage.at` is the time of its last
   * change.
   */
  readonly sinceMicros: number;
  /** The feed number at the end of the commit. Later changes have higher numbers. */
  readonly sequence: number;
}

export const historyOperation = (serverIndex: number, { lineage, sinceMicros, sequence }: OwnCommit): Operation => ({
  key: historyKey(serverIndex, lineage.at),
  value: joinedBytes([hashBytes(lineage.hash), numberBytes(sequence, sinceMicros)]),
});

export const ownCommitOf = (key: Uint8Array, value: Uint8Array): OwnCommit => ({
  lineage: { at: tsOfHistoryKey(key), hash: lineageHashOf(value) },
  sequence: readNumber(value, HASH_BYTES),
  sinceMicros: value.length === COMMIT_BYTES ? readNumber(value, SHORT_COMMIT_BYTES) : 0,
});

export const isOwnCommitBytes = ({ length }: Uint8Array): boolean =>
  length === COMMIT_BYTES || length === SHORT_COMMIT_BYTES;

export const withdrawnOperation = (server: ServerUuid, after: number): Operation => ({
  key: withdrawnKey(server),
  value: numberBytes(after),
});
