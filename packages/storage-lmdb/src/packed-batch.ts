import { assertKeyLength, type Batch, BatchBuffer, BOUNDS_PER_OPERATION, DELETION } from "@concordat/storage";
import { KEY_BYTES_MAX } from "./environment.js";

/**
 * Puts and deletions packed into a single buffer, using the `BatchBuffer` layout. LMDB then has to resolve only one
 * memory address, and no object is allocated per operation.
 */
export interface PackedBatch extends Pick<BatchBuffer, "bytes" | "bounds"> {
  /** The worst-case number of bytes by which this batch can grow the database. */
  readonly growthBytesMax: number;
}

/**
 * Packs a batch. A `BatchBuffer` is used directly, and any other batch is copied. Throws `key_length` for an invalid
 * key.
 */
export const packBatch = (batch: Batch): PackedBatch => {
  const { bytes, bounds } = batch instanceof BatchBuffer ? batch : bufferOf(batch);
  return withGrowth(bytes, bounds);
};

const bufferOf = ({ operations }: Batch): BatchBuffer => {
  const buffer = new BatchBuffer();
  buffer.add(operations);
  return buffer;
};

/** Computes the worst-case growth of a packed batch. Throws `key_length` for an invalid key. */
export const withGrowth = (bytes: Uint8Array, bounds: Float64Array): PackedBatch => {
  let growthBytesMax = 0;
  for (let at = 0; at < bounds.length; at += BOUNDS_PER_OPERATION) {
    const keyStart = bounds[at] as number;
    const keyEnd = bounds[at + 1] as number;
    const valueEnd = bounds[at + 2] as number;
    const keyBytes = keyEnd - keyStart;
    if (keyBytes === 0 || keyBytes > KEY_BYTES_MAX) assertKeyLength(bytes.subarray(keyStart, keyEnd), KEY_BYTES_MAX);
    if (valueEnd === DELETION) continue;
    // A row of up to half a page shares a leaf, which is at least half full after a split.
    const inLeaf = valueEnd - keyStart + ROW_HEADER_BYTES;
    growthBytesMax += inLeaf <= PAGE_BYTES / 2 ? 2 * inLeaf : largeRowGrowthMax(keyBytes, valueEnd - keyEnd);
  }
  return { bytes, bounds, growthBytesMax };
};

const PAGE_BYTES = 4096;
/** An allowance for LMDB's own bytes in a row, and for the checksum. */
const ROW_HEADER_BYTES = 16;

/** Estimates the worst-case growth for a value that gets its own overflow pages, with only its key in a leaf. */
const largeRowGrowthMax = (keyBytes: number, valueBytes: number): number => {
  const ownPages = Math.ceil((valueBytes + ROW_HEADER_BYTES) / PAGE_BYTES) * PAGE_BYTES;
  return ownPages + 2 * (keyBytes + ROW_HEADER_BYTES);
};
