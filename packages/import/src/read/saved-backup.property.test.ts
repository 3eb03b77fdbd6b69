import { createReadStream } from "node:fs";
import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { type BackupSummary, checkBackup, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { backupSource } from "./backup-source.js";

let directory = "";
let backup: Buffer = Buffer.alloc(0);
let summary: BackupSummary;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "concordat-backup-"));
  const replica = await openReplica({ storage: memoryStorage() });
  for (let index = 0; index < 300; index += 1) await replica.create({ title: `größe ${index}` });
  const pieces: Uint8Array[] = [];
  for await (const piece of replica.backup()) pieces.push(new Uint8Array(piece));
  await replica.close();
  backup = Buffer.concat(pieces);
  summary = await checkBackup(createReadStream(await written(backup)));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

const written = async (bytes: Uint8Array): Promise<string> => {
  const file = join(directory, "it's a backup");
  await writeFile(file, bytes);
  return file;
};

const read = async (bytes: Uint8Array): Promise<BackupSummary> => {
  const signal = new AbortController().signal;
  const source = await backupSource(await written(bytes), async () => directory, signal);
  try {
    return await checkBackup(createReadStream(source.path));
  } finally {
    await source.dispose();
  }
};

const WAYS: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  "packed by gzip": (bytes) => gzipSync(bytes),
  "with zeros behind": (bytes) => Buffer.concat([bytes, Buffer.alloc(700)]),
  "with a new line behind": (bytes) => Buffer.concat([bytes, Buffer.from("\n")]),
};

it("reads an intact backup regardless of how it was copied, and leaves no temporary file", async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...Object.keys(WAYS)), { maxLength: 4 }), async (names) => {
      // Trailing data after a gzip stream is ignored only if it consists of zeros.
      const ways = names.filter(
        (name, index) => name !== "with a new line behind" || !names.slice(0, index).includes("packed by gzip"),
      );
      const carried = ways.reduce((bytes: Buffer, name) => WAYS[name]?.(bytes) ?? bytes, backup);
      expect(await read(carried)).toEqual(summary);
    }),
    { numRuns: 60 },
  );
  expect(await readdir(directory)).toEqual(["it's a backup"]);
});

describe("a file that is not a usable backup", () => {
  const asText = (encoding: "latin1" | "utf8"): string => backup.toString(encoding);
  it.each<[string, () => Uint8Array]>([
    ["not a Concordat backup", () => new Uint8Array(0)],
    ["not a Concordat backup", () => Buffer.from(asText("latin1").replaceAll("\n", "\r\n"), "latin1")],
    ["not a Concordat backup", () => Buffer.from(`\ufeff${asText("latin1")}`, "utf16le")],
    ["not a Concordat backup", () => Buffer.from(backup.toString("base64"))],
    ["not a Concordat backup", () => Buffer.from('{"attributes":{}}\n')],
    ["it is truncated", () => backup.subarray(0, -40)],
    ["gzip file is corrupt or truncated", () => gzipSync(backup).subarray(0, -40)],
  ])("rejects an unusable backup with the message: %s", async (message, bytes) => {
    await expect(read(bytes())).rejects.toThrow(message);
  });

  it.each(["latin1", "utf8"] as const)("rejects a backup that was read as %s and saved as UTF-8", async (encoding) => {
    await expect(read(Buffer.from(asText(encoding)))).rejects.toMatchObject({ code: "backup_damaged" });
  });
});
