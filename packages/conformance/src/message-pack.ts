import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { must, violation } from "./violation.js";

/*
 * This package has its own codec. The peer may use `@concordat/protocol`, and sharing that codec would hide its bugs.
 */

/** A MessagePack item. Integers outside the safe range are bigints. A number that is not a safe integer is a float. */
export type Item =
  null | boolean | number | bigint | string | Uint8Array | Encoded | readonly Item[] | ReadonlyMap<string, Item>;

/** An item that is already encoded, and is sent verbatim. */
export class Encoded {
  constructor(readonly bytes: Uint8Array) {}
}

export const joined = (parts: readonly Uint8Array[]): Uint8Array => {
  const bytes = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
};

/** Wraps `payload` in a frame. Pass a different `length` to create an invalid frame. */
export const framed = (payload: Uint8Array, length = payload.length): Uint8Array =>
  joined([Uint8Array.of(length >>> 24, length >> 16, length >> 8, length), payload]);

/** Encodes an item, with numbers and lengths in their shortest form and map keys in the given order. */
export const encoded = (item: Item): Uint8Array => {
  if (item === null) return Uint8Array.of(0xc0);
  if (typeof item === "boolean") return Uint8Array.of(item ? 0xc3 : 0xc2);
  if (typeof item === "bigint" || Number.isSafeInteger(item)) return integer(BigInt(item as number | bigint));
  if (typeof item === "number") return float(item);
  if (item instanceof Encoded) return item.bytes;
  if (item instanceof Uint8Array) return joined([header(item.length, 0, 0, 0xc5, 0xc4), item]);
  if (typeof item === "string") {
    const bytes = new TextEncoder().encode(item);
    return joined([header(bytes.length, 0xa0, 32, 0xda, 0xd9), bytes]);
  }
  if (Array.isArray(item)) return joined([header(item.length, 0x90, 16, 0xdc), ...item.map(encoded)]);
  const pairs = [...(item as ReadonlyMap<string, Item>)].flat();
  return joined([header(pairs.length / 2, 0x80, 16, 0xde), ...pairs.map(encoded)]);
};

const header = (count: number, fixed: number, fixedBelow: number, token16: number, token8?: number): Uint8Array => {
  if (count < fixedBelow) return Uint8Array.of(fixed | count);
  if (token8 !== undefined && count < 0x100) return Uint8Array.of(token8, count);
  if (count < 0x10000) return Uint8Array.of(token16, count >> 8, count);
  return Uint8Array.of(token16 + 1, count >>> 24, count >> 16, count >> 8, count);
};

const integer = (value: bigint): Uint8Array => {
  if (value >= -0x20n && value < 0x80n) return Uint8Array.of(Number(value));
  // Signed encodings have one bit fewer for the magnitude.
  const bits = value < 0n ? [7n, 15n, 31n] : [8n, 16n, 32n];
  const power = bits.filter((room) => (value < 0n ? ~value : value) >> room > 0n).length;
  const digits = BigInt.asUintN(8 * 2 ** power, value).toString(16);
  return joined([Uint8Array.of((value < 0n ? 0xd0 : 0xcc) + power), hexToBytes(digits.padStart(2 * 2 ** power, "0"))]);
};

const float = (value: number): Uint8Array => {
  const bytes = new Uint8Array(9).fill(0xcb);
  new DataView(bytes.buffer).setFloat64(1, value);
  return bytes;
};

/** Decodes one item. Throws a `Violation` unless `bytes` follow section 3 of the protocol. */
export const decoded = (bytes: Uint8Array): Item => {
  const reader = new Reader(bytes);
  const item = reader.item(0);
  must(reader.at === bytes.length, `the message is followed by ${bytes.length - reader.at} trailing bytes`);
  const shortest = encoded(item);
  must(
    shortest.length === bytes.length && shortest.every((byte, at) => byte === bytes[at]),
    "a number or length is not in its shortest form, or a map key is duplicated",
  );
  return item;
};

const DEPTH_MAX = 64;

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** A lenient reader that also accepts numbers and lengths that are not in their shortest form. */
class Reader {
  at = 0;
  readonly #bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  item(depth: number): Item {
    must(depth < DEPTH_MAX, "the data is nested deeper than any valid message");
    const token = this.#length(1);
    if (token < 0x80) return token;
    if (token < 0x90) return this.#map(token & 0x0f, depth);
    if (token < 0xa0) return this.#array(token & 0x0f, depth);
    if (token < 0xc0) return this.#text(token & 0x1f);
    if (token >= 0xe0) return token - 0x100;
    if (token === 0xc0) return null;
    if (token === 0xc2 || token === 0xc3) return token === 0xc3;
    if (token >= 0xc4 && token <= 0xc6) return this.#take(this.#length(2 ** (token - 0xc4)));
    if (token === 0xcb) return this.#float();
    if (token >= 0xcc && token <= 0xcf) return numberOf(this.#bits(2 ** (token - 0xcc)));
    if (token >= 0xd0 && token <= 0xd3) {
      const width = 2 ** (token - 0xd0);
      return numberOf(BigInt.asIntN(8 * width, this.#bits(width)));
    }
    if (token >= 0xd9 && token <= 0xdb) return this.#text(this.#length(2 ** (token - 0xd9)));
    if (token === 0xdc || token === 0xdd) return this.#array(this.#length(2 ** (token - 0xdb)), depth);
    if (token === 0xde || token === 0xdf) return this.#map(this.#length(2 ** (token - 0xdd)), depth);
    return violation(`the type code 0x${token.toString(16)} is not allowed (extension, reserved code or 32-bit float)`);
  }

  #take(length: number): Uint8Array {
    must(length <= this.#bytes.length - this.at, "an item is truncated");
    this.at += length;
    return this.#bytes.subarray(this.at - length, this.at);
  }

  #bits(width: number): bigint {
    return BigInt(`0x${bytesToHex(this.#take(width))}`);
  }

  #length(width: number): number {
    return this.#take(width).reduce((length, byte) => length * 0x100 + byte, 0);
  }

  #float(): number {
    const bytes = this.#take(8);
    const value = new DataView(bytes.buffer, bytes.byteOffset).getFloat64(0);
    must(Number.isFinite(value), `the floating-point number ${value} is not finite`);
    return value;
  }

  #text(length: number): string {
    const bytes = this.#take(length);
    try {
      return utf8.decode(bytes);
    } catch {
      return violation("a string is not valid UTF-8");
    }
  }

  #array(count: number, depth: number): Item[] {
    must(count <= this.#bytes.length - this.at, `an element count of ${count} exceeds the remaining data`);
    return Array.from({ length: count }, () => this.item(depth + 1));
  }

  #map(count: number, depth: number): Map<string, Item> {
    const items = this.#array(2 * count, depth);
    return new Map(items.flatMap((key, at) => (at % 2 === 0 ? [[textOf(key, "a key"), items[at + 1] as Item]] : [])));
  }
}

const numberOf = (value: bigint): number | bigint =>
  Number.isSafeInteger(Number(value)) && BigInt(Number(value)) === value ? Number(value) : value;

/** Returns the elements of an array. Throws a `Violation` if the array has fewer than `least` elements. */
export const elementsOf = (item: Item | undefined, least: number, what: string): readonly Item[] => {
  must(Array.isArray(item), `${what} is not an array`);
  must(item.length >= least, `${what} has ${item.length} elements, but needs at least ${least}`);
  return item;
};

export const integerOf = (item: Item | undefined, what: string): number => {
  must(Number.isSafeInteger(item) && (item as number) >= 0, `${what} is not an integer from 0 to 2^53 - 1`);
  return item as number;
};

export const textOf = (item: Item | undefined, what: string, bytesMax = Number.POSITIVE_INFINITY): string => {
  must(typeof item === "string", `${what} is not a string`);
  must(new TextEncoder().encode(item).length <= bytesMax, `${what} has more than ${bytesMax} bytes`);
  return item;
};

/** Returns binary data in hexadecimal. Throws a `Violation` unless it has exactly `length` bytes. */
export const hexOfLength = (item: Item | undefined, length: number, what: string): string => {
  must(item instanceof Uint8Array, `${what} is not binary`);
  must(item.length === length, `${what} has ${item.length} bytes instead of ${length}`);
  return bytesToHex(item);
};

export const booleanOf = (item: Item | undefined, what: string): boolean => {
  must(typeof item === "boolean", `${what} is not a boolean`);
  return item;
};
