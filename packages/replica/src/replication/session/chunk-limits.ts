import { type Hello, hasFeature, mergedEntryBytesMax, type ProtocolLimits, recordsBytesMax } from "@concordat/protocol";

/** The size limits for a chunk. A chunk is the part of a stream that is sent in one frame. */
export interface ChunkLimits {
  readonly entriesMax: number;
  /**
   * A chunk is closed as soon as its entries reach this total size. The total includes the full stored size of each
   * entry, because the consumer must read the whole entry to merge even a small change.
   */
  readonly bytesMax: number;
}

export interface StreamLimits extends ChunkLimits {
  /** A record that is larger than this is sent in parts. */
  readonly recordBytesMax: number;
  /** A single value that is larger than this cannot be split, and is not sent. */
  readonly valueBytesMax: number;
  /** The maximum total size of the records in a chunk. */
  readonly frameBytesMax: number;
}

/**
 * The default chunk size. A node processes most of a chunk without yielding, so larger chunks would delay its readers.
 */
export const DEFAULT_CHUNK: ChunkLimits = { entriesMax: 512, bytesMax: 256 * 1024 };

/**
 * Lowers the chunk size for a link to or from a site, which is often slow or unreliable. An interrupted transfer
 * repeats up to two chunks, and a partner without progress reports allows 30 seconds for each.
 */
export const siteChunk = (chunk: ChunkLimits): ChunkLimits => ({
  ...chunk,
  bytesMax: Math.min(chunk.bytesMax, 64 * 1024),
});

export const WHOLE_ENTRIES: StreamLimits = {
  ...DEFAULT_CHUNK,
  recordBytesMax: Number.POSITIVE_INFINITY,
  valueBytesMax: Number.POSITIVE_INFINITY,
  frameBytesMax: Number.POSITIVE_INFINITY,
};

/**
 * Lowers the limits in `chunk` so that every frame fits within the consumer's limits, no matter how large the frame's
 * last entry is.
 */
export const streamLimitsFor = (chunk: ChunkLimits, hello: Pick<Hello, "limits" | "features">): StreamLimits => {
  const { limits } = hello;
  const frameBytesMax = recordsBytesMax(limits);
  const recordBytesMax = Math.min(limits.entryBytesMax, frameBytesMax);
  const valueBytesMax = hasFeature(hello, "parts") ? frameBytesMax : recordBytesMax;
  const bytesMax = Math.max(1, Math.min(chunk.bytesMax, frameBytesMax - limits.entryBytesMax));
  return { ...chunk, bytesMax, recordBytesMax, valueBytesMax, frameBytesMax };
};

/**
 * Raises the entry size limit for receiving. Merged entries can exceed the limit for writes, and a single value cannot
 * be split.
 */
export const receivingLimits = <L extends Pick<ProtocolLimits, "entryBytesMax">>(limits: L): L => ({
  ...limits,
  entryBytesMax: mergedEntryBytesMax(limits),
});
