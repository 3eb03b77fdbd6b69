import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { open } from "lmdb";
import { expect } from "vitest";
import type { TestNode } from "./node.js";

export const dataOf = ({ directory }: Pick<TestNode, "directory">): string => join(directory, "data");

export const databaseFile = (directory: string): string =>
  join(directory, `${readFileSync(join(directory, "CURRENT"), "utf8").split("\n")[0]}.mdb`);

/** Edits the current database file in place, so that a running node sees the change too. */
export const editDatabase = (directory: string, edit: (bytes: Buffer) => unknown): void => {
  const bytes = readFileSync(databaseFile(directory));
  edit(bytes);
  writeFileSync(databaseFile(directory), bytes, { flag: "r+" });
};

/** Returns the offset of every copy of `text`, including the copies in free pages that a salvage could use. */
export const offsetsOf = (bytes: Buffer, text: string): number[] => {
  const offsets: number[] = [];
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text, at + 1)) offsets.push(at);
  expect(offsets, `the copies of ${text}`).not.toEqual([]);
  return offsets;
};

/** Flips one bit in every row that contains `text`. */
export const flipBitIn = (directory: string, text: string): void =>
  editDatabase(directory, (bytes) => {
    for (const at of offsetsOf(bytes, text)) bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  });

/** Damages the spare copy of the node's identity. That loses no data, but takes the node out of service until a repair. */
export const damageMetadata = (directory: string): void => flipBitIn(directory, '{"domainUuid"');

/** Zeroes the disk sectors that contain `text`. */
export const zeroSectorOf = (directory: string, text: string): void =>
  editDatabase(directory, (bytes) => {
    for (const at of offsetsOf(bytes, text)) bytes.fill(0, at - (at % 512), at - (at % 512) + 512);
  });

/** Gives a closed database the rows of a file that version 0.6 or earlier has created. */
export const removeChecksums = async (directory: string): Promise<void> => {
  const file = open<Buffer, Buffer>(databaseFile(directory), {
    encoding: "binary",
    keyEncoding: "binary",
    overlappingSync: false,
  });
  const rows = Array.from(
    file.getRange({ start: Buffer.alloc(0) }),
    ({ key, value }) => [Buffer.from(key), Buffer.from(value)] as const,
  );
  file.transactionSync(() => {
    for (const [key, value] of rows) file.putSync(key, value.subarray(0, -4));
  });
  await file.close();
};
