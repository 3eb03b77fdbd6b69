import { itemEnd } from "../messagepack/item-end.js";

const ARRAY_16 = 0xdc;
const ARRAY_32 = 0xdd;

/** An array of this many elements takes much longer to walk than to compare. */
const ELEMENTS_MIN = 512;
const REMEMBERED_MAX = 8;
const REMEMBERED_BYTES_MAX = 1024 * 1024;

type Compare = (left: Uint8Array, right: Uint8Array) => number;

/** Only a native comparison is faster than walking the array. Browsers have none. */
const compare = (globalThis as { Buffer?: { readonly compare: Compare } }).Buffer?.compare;

/** Copies of the long arrays that were walked last, newest first. */
const remembered: Uint8Array[] = [];

/**
 * Returns the end offset of the value at `start`, like `itemEnd`.
 *
 * MessagePack does not store the size of an array, so finding its end means walking all elements. A counter keeps one
 * element for each increment that was reverted, and is read again and again. A long array is therefore compared with
 * the latest ones first. Equal bytes are the same item, because every item determines its own end.
 */
export const valueEnd = (bytes: Uint8Array, start: number, end: number): number => {
  const token = bytes[start];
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
