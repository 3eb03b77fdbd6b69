import { inflateRawSync } from "node:zlib";
import { expect, it } from "vitest";
import { compressed } from "./compressed.js";

it.each([1, 300, 65_535, 65_536, 200_000])(
  "compresses a payload of %i bytes into data that zlib decompresses to the original",
  (length) => {
    const payload = Uint8Array.from({ length }, (_, at) => at * 7);
    // The deflated bytes follow an array header, the message type, the length and a binary header.
    const bytes = compressed(payload);
    const headerBytes =
      2 + (length < 128 ? 1 : length < 65_536 ? 3 : 5) + (bytes.length < 260 ? 2 : length < 65_500 ? 3 : 5);
    expect(Buffer.compare(inflateRawSync(bytes.subarray(headerBytes)), payload)).toBe(0);
  },
);
