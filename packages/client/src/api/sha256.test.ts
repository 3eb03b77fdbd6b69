import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { sha256 } from "./sha256.js";

test("sha256 agrees with Node.js for every length of the padding, and for a large value", () => {
  const bytes = Uint8Array.from({ length: 500_001 }, (_, at) => Math.imul(at, 0x9e37_79b1) >>> 24);
  for (const length of [...Array(200).keys(), 500_000]) {
    const message = bytes.subarray(1, 1 + length);
    expect(sha256(message), `${length} bytes`).toEqual(Uint8Array.from(createHash("sha256").update(message).digest()));
  }
});
