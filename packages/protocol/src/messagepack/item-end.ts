import { malformed } from "./malformed.js";
import { isContainer, isMap, isText } from "./token.js";

/**
 * These constants describe the data after a type byte: a fixed-size item, a length in bytes, a count of items, a count
 * of pairs, or an unsupported item.
 */
const FIXED = 0;
const LENGTH = 1;
const COUNT = 2;
const PAIRS = 3;
const UNKNOWN = 4;

const KIND = new Uint8Array(256);
/** For `FIXED`, the size of the item including its type byte. Otherwise, the size of the length or count field. */
const SIZE = new Uint8Array(256).fill(1);
/** For `FIXED`, the number of nested items that follow. */
const ITEMS = new Uint8Array(256);

const opens = (token: number, kind: number, size: number): void => {
  KIND[token] = kind;
  SIZE[token] = size;
};

for (let count = 0; count < 16; count += 1) {
  ITEMS[0x80 + count] = 2 * count;
  ITEMS[0x90 + count] = count;
}
for (let length = 0; length < 32; length += 1) opens(0xa0 + length, FIXED, 1 + length);
for (let token = 0xc7; token <= 0xc9; token += 1) KIND[token] = UNKNOWN;
for (let token = 0xd4; token <= 0xd8; token += 1) KIND[token] = UNKNOWN;
KIND[0xc1] = UNKNOWN;
[0xc4, 0xc5, 0xc6].forEach((token, power) => {
  opens(token, LENGTH, 2 ** power);
});
[0xd9, 0xda, 0xdb].forEach((token, power) => {
  opens(token, LENGTH, 2 ** power);
});
[0xcc, 0xcd, 0xce, 0xcf, 0xd0, 0xd1, 0xd2, 0xd3].forEach((token, index) => {
  opens(token, FIXED, 1 + 2 ** (index % 4));
});
opens(0xca, FIXED, 5);
opens(0xcb, FIXED, 9);
opens(0xdc, COUNT, 2);
opens(0xdd, COUNT, 4);
opens(0xde, PAIRS, 2);
opens(0xdf, PAIRS, 4);

/**
 * Returns the end offset of the MessagePack item at `offset`. Strings and numbers are not validated, so use this only
 * for bytes that are validated elsewhere.
 *
 * Throws `Malformed` if the item extends past `end` or contains an extension type.
 */
export const itemEnd = (bytes: Uint8Array, offset: number, end: number): number => {
  let at = offset;
  let itemsLeft = 1;
  while (itemsLeft > 0) {
    if (itemsLeft > end - at)
      malformed(at < end ? "an element count exceeds the remaining data" : "the data is truncated", at);
    const token = bytes[at] as number;
    const kind = KIND[token] as number;
    const size = SIZE[token] as number;
    itemsLeft -= 1;
    if (kind === FIXED) {
      at += size;
      itemsLeft += ITEMS[token] as number;
      continue;
    }
    if (kind === UNKNOWN)
      malformed(token === 0xc1 ? "the reserved type code 0xc1 is not allowed" : "extension types are not allowed", at);
    if (size >= end - at) malformed("the data is truncated", at);
    const number = unsigned(bytes, at + 1, size);
    at += 1 + size;
    if (kind === LENGTH) at += number;
    else itemsLeft += kind === PAIRS ? 2 * number : number;
  }
  if (at > end) malformed("the data is truncated", end);
  return at;
};

/**
 * Returns the end offset of an unknown message field from a newer protocol version. It performs the same checks as
 * `itemEnd`, and also checks that map keys are strings and that nesting does not exceed `depthMax`.
 */
export const checkedItemEnd = (bytes: Uint8Array, offset: number, end: number, depthMax: number): number => {
  itemEnd(bytes, offset, end);
  return nestedEnd(bytes, offset, 0, depthMax);
};

/** Checks the nesting depth and map keys of an item whose bounds the caller has already checked. */
const nestedEnd = (bytes: Uint8Array, start: number, depth: number, depthMax: number): number => {
  const token = bytes[start] as number;
  const kind = KIND[token] as number;
  const size = SIZE[token] as number;
  const number = kind === FIXED ? (ITEMS[token] as number) : unsigned(bytes, start + 1, size);
  const items = kind === LENGTH ? 0 : kind === PAIRS ? 2 * number : number;
  let at = start + size + (kind === FIXED ? 0 : 1) + (kind === LENGTH ? number : 0);
  if (isContainer(token) && depth >= depthMax) malformed(`the value is nested deeper than ${depthMax} levels`, start);
  const hasKeys = isMap(token);
  for (let index = 0; index < items; index += 1) {
    if (hasKeys && index % 2 === 0 && !isText(bytes[at] as number)) malformed("a map key is not a string", at);
    at = nestedEnd(bytes, at, depth + 1, depthMax);
  }
  return at;
};

const unsigned = (bytes: Uint8Array, at: number, byteCount: number): number => {
  let value = 0;
  for (let index = 0; index < byteCount; index += 1) value = value * 0x100 + (bytes[at + index] as number);
  return value;
};
