import zlib from "node:zlib";
import type { Row } from "@concordat/storage";
import { open } from "lmdb-3";
import { CHECKSUM_BYTES, seedOf } from "../row-checksum.js";

/** Writes rows as version 1.5 did. The transactions leave runs of pages in the free list, which lmdb 2.9 cannot use. */
export const writeWithLmdb3 = async (path: string, rows: readonly Row[], hasChecksums: boolean): Promise<void> => {
  const file = open(path, { encoding: "binary", keyEncoding: "binary", overlappingSync: false });
  const filler = Buffer.from("filler");
  for (let round = 0; round < 4; round += 1) await file.put(filler, Buffer.alloc(100_000 >> round));
  await file.batch(() => {
    for (const row of rows) file.put(row.key, hasChecksums ? withChecksum(row) : row.value);
    file.remove(filler);
  });
  await file.close();
};

const withChecksum = ({ key, value }: Row): Buffer => {
  const stored = Buffer.concat([value, Buffer.alloc(CHECKSUM_BYTES)]);
  stored.writeUInt32LE(zlib.crc32(Buffer.concat([key, value]), seedOf(key.length)), value.length);
  return stored;
};
