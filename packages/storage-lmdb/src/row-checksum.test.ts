import zlib from "node:zlib";
import { operationsOf } from "@concordat/storage";
import { expect, it } from "vitest";
import { packBatch } from "./packed-batch.js";
import { hasValidChecksum, withChecksums } from "./row-checksum.js";

it("stores the CRC-32 that the file format defines, for short and long rows", () => {
  const key = Buffer.from("order");
  const values = Array.from({ length: 400 }, (_, length) => Buffer.alloc(length, "ünïcode"));
  const stored = operationsOf(withChecksums(packBatch({ operations: values.map((value) => ({ key, value })) })));
  for (const [at, value] of values.entries()) {
    const expected = Buffer.concat([value, Buffer.alloc(4)]);
    expected.writeUInt32LE(zlib.crc32(Buffer.concat([key, value]), 0x236f_6e63 + key.length), value.length);
    expect(expected.equals(stored[at]?.value as Uint8Array)).toBe(true);
    expect(hasValidChecksum(key, expected)).toBe(true);
    expect(hasValidChecksum(Buffer.from("older"), expected)).toBe(false);
  }
});
