import vectors from "@concordat/protocol/vectors/digests.json" with { type: "json" };
import { bytesToHex, hexToBytes } from "@noble/hashes/utils.js";
import { expect, test } from "vitest";
import { Crc32 } from "./crc32.js";

const streams = vectors.vectors.filter(({ of }) => of === "stream-crc32");

test.each(streams)("matches the CRC-32 vector $name: $meaning", ({ records = [], digest }) => {
  const crc32 = new Crc32();
  for (const record of records) crc32.update(hexToBytes(record));
  expect(bytesToHex(crc32.digest())).toBe(digest);
});
