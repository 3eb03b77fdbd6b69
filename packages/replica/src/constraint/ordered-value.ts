import type { Value } from "@concordat/crdt";
import { decodeText, encodeValue } from "@concordat/protocol";
import { compareKeys, prefixRange } from "@concordat/storage";
import type { ValueComparison } from "../api/query.js";
import { NOTHING } from "../database/key-space.js";

const UTF8 = new TextEncoder();

/** Only this many bytes of a value are indexed. A query sorts longer values by reading their entries. */
const ORDERED_BYTES_MAX = 256;

/** The first byte of a sort key. Values of different types sort in this order. */
const KIND = { boolean: 0x10, number: 0x20, text: 0x30, bytes: 0x40, other: 0x50 } as const;

/**
 * Encodes `value` as a sort key, so that comparing keys byte by byte orders the values correctly: false before true,
 * numbers by value, and strings by code point. No key is a prefix of another, so a UUID can be appended.
 */
export const longSortKey = (value: Value): Uint8Array => sortKeyOf(value, Number.POSITIVE_INFINITY);

/** Like `longSortKey`, but in the form that an index stores, which has only the first bytes of a long value. */
export const orderedValue = (value: Value): Uint8Array => sortKeyOf(value, ORDERED_BYTES_MAX);

const sortKeyOf = (value: Value, bytesMax: number): Uint8Array => {
  if (typeof value === "string")
    return orderedAscii(value) ?? ofAnyLength(KIND.text, UTF8.encode(value).subarray(0, bytesMax));
  if (typeof value === "number" || typeof value === "bigint") return orderedNumber(value);
  if (typeof value === "boolean") return Uint8Array.of(KIND.boolean, value ? 1 : 0);
  const [kind, bytes] = value instanceof Uint8Array ? [KIND.bytes, value] : [KIND.other, encodeValue(value)];
  return ofAnyLength(kind, bytes.subarray(0, bytesMax));
};

/** Returns whether a sort key is so long that an index may not have all of its value. */
export const mayBeTruncated = (key: Uint8Array): boolean => key.length >= 1 + ORDERED_BYTES_MAX + END.length;

/** Converts a result of `longSortKey` to that of `orderedValue`. */
export const truncatedKey = (key: Uint8Array): Uint8Array => {
  const end = key.length - END.length;
  let at = 1;
  for (let count = 0; count < ORDERED_BYTES_MAX && at < end; count += 1) at += key[at] === 0 ? 2 : 1;
  return at < end ? Uint8Array.of(...key.subarray(0, at), ...END) : key;
};

/** Returns whether `readOrdered` can recover `value` exactly from its encoding. */
export const isDecodable = (value: Value): boolean =>
  typeof value === "string" ? isWholeInOrder(value) : typeof value === "number" || typeof value === "boolean";

/** Returns the end offset of the encoding that begins at `start`. A single zero byte represents a missing value. */
export const orderedEnd = (bytes: Uint8Array, start: number): number => {
  const kind = bytes[start];
  if (kind === KIND.number) return start + NUMBER_LENGTH;
  if (kind === 0 || kind === KIND.boolean) return start + (kind === 0 ? 1 : 2);
  // The terminator is two zero bytes, and an escaped zero is followed by 0x01. After a non-zero byte, the search can
  // advance by two.
  for (let at = start + 2; at < bytes.length; at += bytes[at] === 0 ? 1 : 2)
    if (bytes[at] === 0 && bytes[at - 1] === 0) return at + 1;
  return bytes.length + END.length;
};

/** The size of the encoding of a stored date. */
export const ORDERED_DATE_BYTES = 1 + "2026-01-01T00:00:00.000Z".length + 2;

/** Returns whether the encoding at offset `start` represents a string. */
export const isOrderedText = (bytes: Uint8Array, start: number): boolean => bytes[start] === KIND.text;

const FLOAT = new DataView(new ArrayBuffer(8));

/**
 * Decodes a value that satisfies `isDecodable`. Returns `undefined` for the zero byte that represents a missing value.
 */
export const readOrdered = (bytes: Uint8Array, start: number, end: number): Value | undefined => {
  const kind = bytes[start];
  if (kind === KIND.text) {
    const text = decodeText(bytes, start + 1, end - END.length);
    return text.includes("\0") ? text.replaceAll("\0\u0001", "\0") : text;
  }
  if (kind !== KIND.number) return kind === KIND.boolean ? bytes[start + 1] === 1 : undefined;
  const high = int32At(bytes, start + 1);
  const low = int32At(bytes, start + 5);
  const isNegative = high >= 0;
  FLOAT.setInt32(0, isNegative ? ~high : high & 0x7fff_ffff);
  FLOAT.setInt32(4, isNegative ? ~low : low);
  return FLOAT.getFloat64(0);
};

/** Decodes a whole sort key. Returns `undefined` if it does not identify one value, for example if it is truncated. */
export const decodedExactly = (bytes: Uint8Array): Value | undefined => {
  if (bytes.length > ORDERED_BYTES_MAX) return undefined;
  try {
    const value = readOrdered(bytes, 0, bytes.length);
    return value !== undefined && compareKeys(orderedValue(value), bytes) === 0 ? value : undefined;
  } catch {
    // The key may come from a cursor, so it can contain arbitrary bytes.
    return undefined;
  }
};

const int32At = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] as number) << 24) |
  ((bytes[at + 1] as number) << 16) |
  ((bytes[at + 2] as number) << 8) |
  (bytes[at + 3] as number);

interface Comparison extends ValueComparison<Value> {
  /** The stored prefixes that stand for `startsWith`, if that operand has other Unicode spellings. */
  readonly prefixes?: readonly string[] | undefined;
}

/** A range of sort keys that includes `from` and excludes `to`. */
export interface ValueRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

/**
 * Returns the range of sort keys for a comparison. It contains every match, and possibly some long values with the same
 * prefix.
 */
export const rangeOf = ({ eq, gt, gte, lt, lte, startsWith, prefixes }: Comparison): ValueRange => {
  const bounds: ValueRange[] = [];
  if (eq !== undefined) bounds.push(equalTo(eq));
  if (gte !== undefined) bounds.push({ ...sameKind(gte), from: orderedValue(gte) });
  if (gt !== undefined) bounds.push({ ...sameKind(gt), from: isWholeInOrder(gt) ? equalTo(gt).to : orderedValue(gt) });
  if (lte !== undefined) bounds.push({ ...sameKind(lte), to: equalTo(lte).to });
  if (lt !== undefined) bounds.push({ ...sameKind(lt), to: isWholeInOrder(lt) ? orderedValue(lt) : equalTo(lt).to });
  if (startsWith !== undefined) bounds.push((prefixes ?? [startsWith]).map(startingWith).reduce(widened));
  return bounds.reduce(narrowed, { from: NOTHING, to: Uint8Array.of(0xff) });
};

/** Matches a prefix whose last character stays the same if an accent follows. "Café" does not start with "Cafe". */
const TAKES_NO_ACCENT = /(?:^|[ -;?@[-`{-~])$/;

export const isRangeExact = ({ eq, in: some, gt, gte, lt, lte, startsWith, prefixes, contains }: Comparison): boolean =>
  prefixes === undefined &&
  (startsWith === undefined || TAKES_NO_ACCENT.test(startsWith)) &&
  some === undefined &&
  contains === undefined &&
  [eq, gt, gte, lt, lte, startsWith].every((operand) => operand === undefined || isWholeInOrder(operand));

/**
 * Returns the range of all keys with this prefix. The range always has an upper bound, because no key starts with 0xff.
 */
const beginningWith = (prefix: Uint8Array): ValueRange => prefixRange(prefix) as ValueRange;
const equalTo = (value: Value): ValueRange => beginningWith(orderedValue(value));
const startingWith = (text: string): ValueRange => beginningWith(orderedValue(text).subarray(0, -END.length));
const sameKind = (value: Value): ValueRange => beginningWith(orderedValue(value).slice(0, 1));

const narrowed = (left: ValueRange, right: ValueRange): ValueRange => ({
  from: compareKeys(left.from, right.from) < 0 ? right.from : left.from,
  to: compareKeys(left.to, right.to) < 0 ? left.to : right.to,
});

const widened = (left: ValueRange, right: ValueRange): ValueRange => ({
  from: compareKeys(left.from, right.from) < 0 ? left.from : right.from,
  to: compareKeys(left.to, right.to) < 0 ? right.to : left.to,
});

const isWholeInOrder = (value: Value): boolean => {
  if (typeof value === "string")
    return 3 * value.length < ORDERED_BYTES_MAX || UTF8.encode(value).length < ORDERED_BYTES_MAX;
  return typeof value !== "object" || (value instanceof Uint8Array && value.length < ORDERED_BYTES_MAX);
};

const END = Uint8Array.of(0, 0);

/**
 * Encodes a variable-length value. Zero bytes are escaped, so that two zeros mark the end and sort before any longer
 * value.
 */
const ofAnyLength = (kind: number, bytes: Uint8Array): Uint8Array => {
  const zeros = bytes.reduce((count, byte) => (byte === 0 ? count + 1 : count), 0);
  const ordered = new Uint8Array(1 + bytes.length + zeros + END.length);
  ordered[0] = kind;
  let at = 1;
  for (const byte of bytes) {
    ordered[at++] = byte;
    if (byte === 0) ordered[at++] = 1;
  }
  return ordered;
};

/** Encodes a string that needs no escaping or truncation. Returns `undefined` for all other strings. */
const orderedAscii = (text: string): Uint8Array | undefined => {
  if (text.length > ORDERED_BYTES_MAX) return undefined;
  const ordered = new Uint8Array(1 + text.length + END.length);
  ordered[0] = KIND.text;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === 0 || code >= 0x80) return undefined;
    ordered[1 + at] = code;
  }
  return ordered;
};

const NUMBER_LENGTH = 11;

/** Encodes a number as the nearest double, followed by the remainder for a bigint that a double cannot represent. */
const orderedNumber = (value: number | bigint): Uint8Array => {
  const bytes = new Uint8Array(NUMBER_LENGTH);
  const nearest = Number(value);
  bytes[0] = KIND.number;
  FLOAT.setFloat64(0, nearest === 0 ? 0 : nearest);
  for (let at = 0; at < 8; at += 1) bytes[1 + at] = nearest < 0 ? ~FLOAT.getUint8(at) : FLOAT.getUint8(at);
  if (!(nearest < 0)) bytes[1] = (bytes[1] as number) | 0x80;
  const rest = typeof value === "bigint" ? Number(value - BigInt(nearest)) : 0;
  bytes[9] = (0x8000 + rest) >> 8;
  bytes[10] = 0x8000 + rest;
  return bytes;
};
