import zlib from "node:zlib";
import { compareKeys } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { seedOf } from "./row-checksum.js";
import { ScannedKey } from "./scanned-key.js";

it("compares and checksums each key correctly, wherever it differs from the previous key", async () => {
  const step = fc.record({
    at: fc.nat(22),
    byte: fc.nat(255),
    length: fc.constantFrom(23, 23, 23, 20, 3),
    skips: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20 }), (steps) => {
      const [scanned, bytes] = [new ScannedKey(23), new Uint8Array(23)];
      let previous = new Uint8Array(0);
      for (const { at, byte, length, skips } of steps) {
        const key = bytes.fill(byte, at, at + 1).slice(0, length);
        expect(scanned.replaceWith(key)).toBe(compareKeys(key, previous));
        expect(key.subarray(0, scanned.sharedBytes)).toEqual(previous.subarray(0, scanned.sharedBytes));
        if (!skips) expect(scanned.crc() >>> 0).toBe(zlib.crc32(key, seedOf(length)));
        previous = key;
      }
    }),
  );
});
