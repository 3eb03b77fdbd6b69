import { PACKED_ROW_BYTES } from "@concordat/crdt";
import type { Storage } from "@concordat/storage";

/** Adds `count` former writers to the version vector of a closed database that has `first` rows. */
export const addFormerWriters = async (disk: Storage, first: number, count: number): Promise<void> => {
  const operations = Array.from({ length: count }, (_, at) => {
    const [key, value] = [Buffer.alloc(9, 0), Buffer.alloc(PACKED_ROW_BYTES)];
    key.write("r");
    key.writeUInt32BE(first + at, 5);
    value.writeInt32BE(Math.imul(first + at, 0x9e3779b1), 0);
    value.writeUInt32BE(first + at, 12);
    value.writeUInt32BE(first + at, 20);
    return { key, value };
  });
  await (await disk.openStore((await disk.open()) ?? "")).commit({ operations });
  await disk.close();
};
