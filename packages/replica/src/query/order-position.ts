import { UUID_BYTES, type Uuid, uuidToBytes, type Value } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { compareKeys } from "@concordat/storage";
import { ReplicaError } from "../api/replica-error.js";
import { NOTHING, uuidAtEnd } from "../database/key-space.js";
import { bufferOf } from "../runtime/hexadecimal.js";

export interface OrderPosition {
  /** The sort key from `orderedValue`. It is `undefined` when sorting by UUID. */
  readonly value?: Uint8Array | undefined;
  readonly uuid: Uuid;
}

/** Compares two sort positions. The result is negative if `left` comes first. */
export const compareInOrder = (left: OrderPosition, right: OrderPosition, reverse: boolean): number => {
  const byValue = left.value && right.value ? compareKeys(left.value, right.value) : 0;
  return (byValue || (left.uuid < right.uuid ? -1 : left.uuid > right.uuid ? 1 : 0)) * (reverse ? -1 : 1);
};

/** Encodes a position as an opaque pagination cursor, which is valid only for the same sort order. */
export const nextOf = ({ value, uuid }: OrderPosition, orderBy: string | undefined, reverse: boolean): string =>
  bufferOf(joinedBytes([orderMark(orderBy, reverse), value ?? NOTHING, uuidToBytes(uuid)])).toString("base64url");

/**
 * Decodes a pagination cursor.
 *
 * @throws ReplicaError `invalid_argument` if the cursor is malformed or belongs to another sort order.
 */
export const positionOfNext = (cursor: string, orderBy: string | undefined, reverse: boolean): OrderPosition => {
  const bytes = typeof cursor === "string" ? new Uint8Array(Buffer.from(cursor, "base64url")) : NOTHING;
  const mark = orderMark(orderBy, reverse);
  const valueLength = bytes.length - mark.length - UUID_BYTES;
  const isOfOrder = compareKeys(bytes.subarray(0, mark.length), mark) === 0;
  if (!isOfOrder || (orderBy === undefined ? valueLength !== 0 : valueLength <= 0))
    throw new ReplicaError(
      "invalid_argument",
      "after must be the `next` value of a page of the same query. Omit it to start from the first page.",
    );
  return { value: orderBy === undefined ? undefined : bytes.slice(mark.length, -UUID_BYTES), uuid: uuidAtEnd(bytes) };
};

/** Returns a two-byte checksum of the sort order. */
const orderMark = (orderBy: string | undefined, reverse: boolean): Uint8Array => {
  let mark = reverse ? 1 : 0;
  for (const character of orderBy ?? "") mark = (mark * 31 + (character.codePointAt(0) as number)) & 0xffff;
  return Uint8Array.of(mark >> 8, mark & 0xff);
};

export const kindOf = (value: Value): string => {
  if (typeof value === "bigint") return "number";
  return value instanceof Uint8Array ? "bytes" : typeof value;
};

/** Compares two values. The result is negative if `left` comes first, and NaN if the values are not comparable. */
export const compareValues = (left: Value, right: Value): number => {
  if (kindOf(left) !== kindOf(right)) return Number.NaN;
  if (left === right) return 0;
  if (left instanceof Uint8Array) return compareKeys(left, right as Uint8Array);
  if (typeof left === "string") return compareTexts(left, right as string);
  if (typeof left === "object") return Number.NaN;
  return left < right ? -1 : left > right ? 1 : 0;
};

/** Compares strings by code point, which is the order of their UTF-8 bytes. */
const compareTexts = (left: string, right: string): number => {
  const length = Math.min(left.length, right.length);
  for (let at = 0; at < length; at += 1) {
    const [a, b] = [left.charCodeAt(at), right.charCodeAt(at)];
    if (a !== b) return rankOf(a) - rankOf(b);
  }
  return left.length - right.length;
};

const rankOf = (unit: number): number => (unit >= 0xd800 && unit <= 0xdfff ? unit + 0x10000 : unit);
