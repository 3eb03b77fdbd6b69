import type { Value } from "@concordat/crdt";
import { malformed } from "./malformed.js";
import { decodeName } from "./name-cache.js";
import { compareSpans, decodeText } from "./utf8.js";
import type { WireReader } from "./wire-reader.js";

/**
 * The bytes that represent a JSON null, chosen so that nodes without null support accept the value. They are the first
 * 8 bytes of the SHA-256 hash of `null`. See `spec/protocol.md`, "Values".
 */
export const NULL_BYTES = Uint8Array.of(0x74, 0x23, 0x4e, 0x98, 0xaf, 0xe7, 0x49, 0x8f);

/** Reads a value that `scanValue` has accepted. `scanValue` limits the nesting depth, so this recursion is bounded. */
export const takeValue = (reader: WireReader): Value => {
  const token = reader.peek();
  if (token < 0x80 || (token >= 0xcc && token <= 0xce)) return reader.integer();
  if (token >= 0xe0) {
    reader.at += 1;
    return token - 0x100;
  }
  if (token >> 4 === 0x8 || token >= 0xde) return readMap(reader);
  if (token >> 4 === 0x9 || token >= 0xdc) return readArray(reader);
  if (token >> 5 === 0x5 || token >= 0xd9) return readText(reader);
  if (token <= 0xc3) return reader.boolean();
  if (token <= 0xc6) return readBytes(reader);
  return readWideNumber(reader, token);
};

/** Reads binary data or null. The `Value` type omits null, so that existing applications still compile. */
const readBytes = (reader: WireReader): Value => {
  const start = reader.binary();
  if (compareSpans(reader.bytes, start, reader.at, 0, NULL_BYTES.length, NULL_BYTES) === 0)
    return null as unknown as Value;
  return new Uint8Array(reader.bytes.subarray(start, reader.at));
};

const readText = (reader: WireReader): string => {
  const start = reader.knownText();
  return decodeText(reader.bytes, start, reader.at);
};

const readArray = (reader: WireReader): Value[] => {
  const count = reader.array();
  const values: Value[] = [];
  for (let index = 0; index < count; index += 1) values.push(takeValue(reader));
  return values;
};

const readMap = (reader: WireReader): Value => {
  const count = reader.map();
  const object: Record<string, Value> = {};
  for (let index = 0; index < count; index += 1) setOwn(object, readKey(reader), takeValue(reader));
  return object;
};

const readKey = (reader: WireReader): string => {
  const start = reader.knownText();
  return decodeName(reader.bytes, start, reader.at);
};

/** Sets an own property. A plain assignment to `__proto__` would change the prototype instead. */
const setOwn = (object: Record<string, Value>, key: string, value: Value): void => {
  if (key !== "__proto__") object[key] = value;
  else Object.defineProperty(object, key, { value, enumerable: true, configurable: true, writable: true });
};

/** Copying a number to this view is faster than creating a view of its bytes. */
const view = /* @__PURE__ */ new DataView(/* @__PURE__ */ new ArrayBuffer(8));

const readWideNumber = (reader: WireReader, token: number): number | bigint => {
  const { at, bytes } = reader;
  const size = WIDE_BYTES.get(token) as number;
  if (!(at + size <= bytes.length)) malformed("the data is truncated", at);
  for (let index = 1; index < size; index += 1) view.setUint8(index - 1, bytes[at + index] as number);
  reader.at += size;
  switch (token) {
    case 0xcb:
      return view.getFloat64(0);
    case 0xcf:
      return safeNumber(view.getBigUint64(0));
    case 0xd0:
      return view.getInt8(0);
    case 0xd1:
      return view.getInt16(0);
    case 0xd2:
      return view.getInt32(0);
    default:
      return safeNumber(view.getBigInt64(0));
  }
};

/** The encoded size of each number type, including its type byte. */
const WIDE_BYTES = new Map([
  [0xcb, 9],
  [0xcf, 9],
  [0xd0, 2],
  [0xd1, 3],
  [0xd2, 5],
  [0xd3, 9],
]);

const safeNumber = (value: bigint): number | bigint =>
  value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
