import { expect, test } from "vitest";
import { DEFAULT_CHUNK, streamLimitsFor } from "./chunk-limits.js";

const MIB = 1024 * 1024;

test("the chunk size limit is reduced so that one additional entry still fits within the consumer's frame limit", () => {
  const within = (replyFrameBytesMax: number, entryBytesMax: number): number =>
    streamLimitsFor(DEFAULT_CHUNK, {
      limits: { requestFrameBytesMax: 1, replyFrameBytesMax, entryBytesMax },
      features: [],
    }).bytesMax;
  expect(within(8 * MIB, 4 * MIB)).toBe(DEFAULT_CHUNK.bytesMax);
  expect(within(128 * 1024, 64 * 1024)).toBe(63 * 1024);
  // A chunk always contains at least one entry.
  expect(within(64 * 1024, 4 * MIB)).toBe(1);
});
