import { itemEnd } from "../messagepack/item-end.js";

const ARRAY_16 = 0xdc;
const ARRAY_32 = 0xdd;

/**
 * For arrays with at least this many elements, comparing the bytes with a cached copy is much faster than traversing
 * the array.
 */
const ELEMENTS_MIN = 512;
const REMEMBERED_MAX = 8;
const REMEMBERED_BYTES_MAX = 1024 * 1024;

type Compare = (left: Uint8Array, right: Uint8Array) => number;

/**
 * The cache is faster than traversing the array only if a native byte comparison is available. Browsers do not provide
 * such a function.
 */
const compare = (globalThis as { Buffer?: { readonly compare: Compare } }).Buffer?.compare;

/** Cached copies of the most recently traversed long arrays, newest first. */
const remembered: Uint8Array[] = [];

/**
 * Returns the end offset of the value at `start`, like `itemEnd`.
 *
 * MessagePack does not store an array's size in bytes, so finding its end requires traversing all elements. A counter
 * keeps one element for each reverted increment, and is read repeatedly. A long array is therefore first compared with
 * recently traversed arrays. Equal bytes must be the same item, because MessagePack items are self-delimiting.
 */
export const valueEnd = (bytes: Uint8Array, start: number, end: number): number => {
  const token = bytes[start] as number;
  // Most values are short strings and small numbers, whose first byte tells their size.
  const size = token < 0x80 ? 1 : token >> 5 === 0x5 ? token - 0x9f : 0;
  if (size > 0 && start + size <= end) return start + size;
  const isLong = token === ARRAY_32 || (token === ARRAY_16 && (bytes[start + 1] ?? 0) * 256 >= ELEMENTS_MIN);
  if (!isLong || compare === undefined) return itemEnd(bytes, start, end);
  const known = remembered.find(
    (item) => item.length <= end - start && compare(item, bytes.subarray(start, start + item.length)) === 0,
  );
  if (known) return start + known.length;
  const found = itemEnd(bytes, start, end);
  if (found - start <= REMEMBERED_BYTES_MAX) remembered.unshift(new Uint8Array(bytes.subarray(start, found)));
  remembered.length = Math.min(remembered.length, REMEMBERED_MAX);
  return found;
};
