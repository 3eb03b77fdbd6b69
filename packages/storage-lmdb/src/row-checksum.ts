import zlib from "node:zlib";
import { type BatchBuffer, BOUNDS_PER_OPERATION, DELETION } from "@concordat/storage";

/** Each value is followed by a little-endian CRC-32 of the key and the value. */
export const CHECKSUM_BYTES = 4;

/** Returns the CRC at which a row starts. The seed ensures that neither zeros nor a value's own CRC pass as valid. */
export const seedOf = (keyBytes: number): number => 0x236f_6e63 + keyBytes;

/** The CRC-32 of any bytes that are followed by their own CRC-32. */
const RESIDUE = 0x2144_df1c;

/** Returns whether `stored` ends with the checksum of its row. A caller that knows the CRC of the key may pass it. */
export const hasValidChecksum = (
  key: Uint8Array,
  stored: Uint8Array,
  keyCrc = crcOf(key, 0, key.length, seedOf(key.length)),
): boolean => stored.length >= CHECKSUM_BYTES && crcOf(stored, 0, stored.length, keyCrc) === RESIDUE;

/** Returns a copy of a batch with a checksum after each value. Bytes before the batch's first row are ignored. */
export const withChecksums = <B extends Pick<BatchBuffer, "bytes" | "bounds">>(batch: B): B => {
  const { bytes, bounds } = batch;
  const addedBytes = (bounds.length / BOUNDS_PER_OPERATION) * CHECKSUM_BYTES;
  const skipped = bounds[0] ?? 0;
  const target = new Uint8Array(addedBytes + bytes.length - skipped);
  const targetBounds = new Float64Array(bounds.length);
  const view = new DataView(target.buffer);
  // Moving each row forward within one buffer avoids creating a view per row.
  target.set(bytes.subarray(skipped), addedBytes);
  let to = 0;
  for (let at = 0; at < bounds.length; at += BOUNDS_PER_OPERATION) {
    const start = bounds[at] as number;
    const keyBytes = (bounds[at + 1] as number) - start;
    const isPut = bounds[at + 2] !== DELETION;
    const rowBytes = isPut ? (bounds[at + 2] as number) - start : keyBytes;
    const from = addedBytes + start - skipped;
    target.copyWithin(to, from, from + rowBytes);
    if (isPut) view.setInt32(to + rowBytes, crcOf(target, to, to + rowBytes, seedOf(keyBytes)), true);
    targetBounds[at] = to;
    targetBounds[at + 1] = to + keyBytes;
    to += rowBytes + CHECKSUM_BYTES;
    targetBounds[at + 2] = isPut ? to : DELETION;
  }
  return { ...batch, bytes: target, bounds: targetBounds };
};

/** Up to this length, a loop is faster than a call to zlib. Keys and index rows are shorter. */
const LOOP_BYTES_MAX = 96;

/** Four tables of 256 numbers. Table `n` holds the effect on the CRC of a byte that is followed by `n` zeros. */
const TABLES = Int32Array.from({ length: 4 * 256 }, (_, at) => {
  const bytes = new Uint8Array(1 + (at >> 8)).fill(at, 0, 1);
  return ~zlib.crc32(bytes, 0xffff_ffff);
});

/** Continues the CRC-32 `seed` over the four bytes of a little-endian word. */
export const crcOfWord = (word: number, seed: number): number => {
  const bits = ~seed ^ word;
  return ~(
    (TABLES[768 + (bits & 0xff)] as number) ^
    (TABLES[512 + ((bits >>> 8) & 0xff)] as number) ^
    (TABLES[256 + ((bits >>> 16) & 0xff)] as number) ^
    (TABLES[bits >>> 24] as number)
  );
};

/** Continues the CRC-32 `seed` over a part of `bytes`. Both CRCs are signed integers. */
export const crcOf = (bytes: Uint8Array, start: number, end: number, seed: number): number => {
  if (end - start > LOOP_BYTES_MAX)
    return zlib.crc32(end - start === bytes.length ? bytes : bytes.subarray(start, end), seed >>> 0) | 0;
  let crc = ~seed;
  let at = start;
  for (; at + 4 <= end; at += 4)
    crc =
      (TABLES[768 + ((crc ^ (bytes[at] as number)) & 0xff)] as number) ^
      (TABLES[512 + (((crc >>> 8) ^ (bytes[at + 1] as number)) & 0xff)] as number) ^
      (TABLES[256 + (((crc >>> 16) ^ (bytes[at + 2] as number)) & 0xff)] as number) ^
      (TABLES[(crc >>> 24) ^ (bytes[at + 3] as number)] as number);
  for (; at < end; at += 1) crc = (TABLES[(crc ^ (bytes[at] as number)) & 0xff] as number) ^ (crc >>> 8);
  return ~crc;
};
