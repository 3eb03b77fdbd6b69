import type { RuvRow } from "./ruv.js";
import { type ServerUuid, UUID_BYTES, uuidFromBytes } from "./uuid.js";

/**
 * A version vector row with its server UUID, as twelve 32-bit words. Written in big-endian order, the words are the 48
 * bytes of a stored row: the UUID, `seen`, `purged`, and the time and hash of the lineage.
 *
 * Code that handles many rows reuses one such array, to avoid allocating strings and objects.
 *
 * @internal
 */
export type PackedRow = Int32Array;

export const UUID_WORDS = 4;
export const VALUE_WORDS = 8;
const ROW_WORDS = UUID_WORDS + VALUE_WORDS;
const [SEEN, PURGED, LINEAGE_AT, LINEAGE_HASH] = [4, 6, 8, 10];

/**
 * The size of a row in storage and in a `RowPage` message.
 *
 * @internal
 */
export const PACKED_ROW_BYTES = 4 * ROW_WORDS;

/** @internal */
export const newPackedRow = (): PackedRow => new Int32Array(ROW_WORDS);

const WORD_RANGE = 2 ** 32;

/** Reads the 64-bit number that starts at index `at` in `words`. */
export const numberAt = (words: Int32Array, at: number): number =>
  (words[at] as number) * WORD_RANGE + ((words[at + 1] as number) >>> 0);

const writeNumber = (words: Int32Array, at: number, value: number): void => {
  words[at] = Math.floor(value / WORD_RANGE);
  words[at + 1] = value;
};

export const seenOf = (row: PackedRow): number => numberAt(row, SEEN);
export const purgedOf = (row: PackedRow): number => numberAt(row, PURGED);

/** Returns whether a row covers no changes. Such a row is equivalent to a missing row. */
export const isBlank = (row: PackedRow): boolean => seenOf(row) === 0 && purgedOf(row) === 0;

/** Returns whether two rows have the same values. Their UUIDs are not compared. */
export const sameValues = (one: PackedRow, other: PackedRow): boolean => {
  for (let at = UUID_WORDS; at < ROW_WORDS; at += 1) if (one[at] !== other[at]) return false;
  return true;
};

/** Converts between a 64-bit hash and its two words without `BigInt` arithmetic. */
const HASH = new DataView(new ArrayBuffer(8));

/** Decodes the values of a row, starting at index `at` in `words`. */
export const unpackValues = (words: Int32Array, at = UUID_WORDS): RuvRow => {
  const start = at - UUID_WORDS;
  HASH.setInt32(0, words[start + LINEAGE_HASH] as number);
  HASH.setInt32(4, words[start + LINEAGE_HASH + 1] as number);
  return {
    seen: numberAt(words, start + SEEN),
    purged: numberAt(words, start + PURGED),
    lineage: { at: numberAt(words, start + LINEAGE_AT), hash: HASH.getBigUint64(0) },
  };
};

export const packValues = ({ seen, purged, lineage }: RuvRow, row: PackedRow): void => {
  writeNumber(row, SEEN, seen);
  writeNumber(row, PURGED, purged);
  writeNumber(row, LINEAGE_AT, lineage.at);
  HASH.setBigUint64(0, lineage.hash);
  row[LINEAGE_HASH] = HASH.getInt32(0);
  row[LINEAGE_HASH + 1] = HASH.getInt32(4);
};

const DASH = 0x2d;
const UUID_LENGTH = 36;

/** Writes the words of a UUID to the start of `row`. Returns false if `server` is not a lower-case UUID. */
export const packServer = (server: string, row: Int32Array): boolean => {
  if (server.length !== UUID_LENGTH) return false;
  let word = 0;
  let digits = 0;
  for (let at = 0; at < UUID_LENGTH; at += 1) {
    const code = server.charCodeAt(at);
    if (at === 8 || at === 13 || at === 18 || at === 23) {
      if (code !== DASH) return false;
      continue;
    }
    if (code >= 0x30 && code <= 0x39) word = (word << 4) | (code - 0x30);
    else if (code >= 0x61 && code <= 0x66) word = (word << 4) | (code - 0x57);
    else return false;
    digits += 1;
    if (digits % 8 === 0) row[digits / 8 - 1] = word;
  }
  return true;
};

/** Returns the last 32-bit word of any UUID that ends with `suffix`. The suffix must have at least eight digits. */
export const lastWordOfSuffix = (suffix: string): number => Number.parseInt(suffix.slice(-8), 16) | 0;

const UUID = new Uint8Array(UUID_BYTES);

/** Decodes the UUID that starts at index `at` in `words`. */
export const unpackServer = (words: Int32Array, at = 0): ServerUuid => {
  for (let word = 0; word < UUID_WORDS; word += 1) writeWord(words[at + word] as number, UUID, 4 * word);
  return uuidFromBytes<ServerUuid>(UUID);
};

/** @internal */
export const unpackRow = (row: PackedRow): [ServerUuid, RuvRow] => [unpackServer(row), unpackValues(row)];

/** The largest value that the upper 32 bits of a safe integer can have. */
const HIGH_WORD_MAX = 2 ** 21 - 1;

/**
 * Reads the 48 bytes at `offset` into `row`. Returns false if one of its times exceeds 2^53 - 1.
 *
 * @internal
 */
export const readPackedRow = (bytes: Uint8Array, offset: number, row: PackedRow): boolean => {
  for (let word = 0, at = offset; word < ROW_WORDS; word += 1, at += 4) {
    const high = ((bytes[at] as number) << 24) | ((bytes[at + 1] as number) << 16);
    row[word] = high | ((bytes[at + 2] as number) << 8) | (bytes[at + 3] as number);
  }
  return ((row[SEEN] as number) | (row[PURGED] as number) | (row[LINEAGE_AT] as number)) >>> 0 <= HIGH_WORD_MAX;
};

/** @internal */
export const writePackedRow = (row: PackedRow, bytes: Uint8Array, offset: number): void => {
  for (let word = 0; word < ROW_WORDS; word += 1) writeWord(row[word] as number, bytes, offset + 4 * word);
};

export const writeWord = (word: number, bytes: Uint8Array, offset: number): void => {
  bytes[offset] = word >>> 24;
  bytes[offset + 1] = word >>> 16;
  bytes[offset + 2] = word >>> 8;
  bytes[offset + 3] = word;
};

/**
 * Returns whether a row's `purged` and lineage times are no later than its `seen` time, as in every valid row.
 *
 * @internal
 */
export const isConsistentRow = (row: PackedRow): boolean =>
  Math.max(purgedOf(row), numberAt(row, LINEAGE_AT)) <= seenOf(row);
