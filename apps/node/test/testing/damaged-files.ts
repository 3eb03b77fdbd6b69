import { readFileSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { TestNode } from "./node.js";
import { commandLineOf, unpackProgram } from "./released-program.js";

/** Version 0.6.0, the last release whose files have no checksums. */
export const WITHOUT_CHECKSUMS = "262a7a6";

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

/** Lets version 0.6.0 create the database of a new node, and leaves the node stopped. */
export const createWithoutChecksums = async (node: TestNode): Promise<void> => {
  const [current, released] = [node.program, await unpackProgram(WITHOUT_CHECKSUMS)];
  onTestFinished(() => rm(released, { recursive: true }));
  node.program = commandLineOf(released);
  await node.start();
  await node.stop();
  node.program = current;
};
