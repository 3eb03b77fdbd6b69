import { joinedBytes } from "@concordat/protocol";

/** A cursor must fit in a URL, so it holds only this many bytes of a sort value, followed by a checksum. */
const KEPT_BYTES = 1_024;
const CHECKSUM_LENGTH = 8;
const END = Uint8Array.of(0, 0);

/** Returns whether a cursor abbreviates this sort value, or whether a value from a cursor is an abbreviation. */
export const isLongValue = (value: Uint8Array): boolean => value.length > KEPT_BYTES + END.length;

/** Returns the form in which a cursor holds a result of `longSortKey`. */
export const cursorValue = (value: Uint8Array): Uint8Array => {
  if (!isLongValue(value)) return value;
  // The checksum is FNV-1a.
  const checksum = value.reduce((hash, byte) => Math.imul(hash ^ byte, 0x0100_0193) >>> 0, 0x811c_9dc5);
  const digits = new TextEncoder().encode(checksum.toString(16).padStart(CHECKSUM_LENGTH, "0"));
  // An escaped zero takes two bytes, which must stay together.
  const prefix = value.subarray(0, value[KEPT_BYTES - 1] === 0 ? KEPT_BYTES - 1 : KEPT_BYTES);
  return joinedBytes([prefix, digits, END]);
};

/**
 * Returns a sort value that precedes every value with the same abbreviation. A page that starts there can repeat
 * entries, but cannot skip any.
 */
export const valueBefore = (abbreviated: Uint8Array, isDescending: boolean): Uint8Array => {
  const prefix = abbreviated.subarray(0, -(CHECKSUM_LENGTH + END.length));
  return joinedBytes(isDescending ? [prefix, Uint8Array.of(0xff), END] : [prefix, END]);
};
