import { spawn, spawnSync } from "node:child_process";
import { mkdtemp, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Operation, Storage, Store } from "@concordat/storage";
import { systemAbilities } from "@concordat/storage/operating-system";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";

const key = (n: number): Uint8Array => Buffer.from(`key ${String(n).padStart(6, "0")}`);
const put = (n: number, bytes = 1000): Operation => ({ key: key(n), value: Buffer.alloc(bytes, n) });
const MAP_BYTES_MAX = 1 << 20;

let directory: string;
let storage: Storage;
let store: Store;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "storage-lmdb-full-"));
  storage = lmdbStorage(directory, { mapBytesMax: MAP_BYTES_MAX });
  await storage.open();
  store = await storage.openStore("main");
});

afterEach(async () => {
  await storage.close();
  await rm(directory, { recursive: true });
});

/** Commits ten rows at a time until the store is full. Returns the number of rows. */
const fill = async (): Promise<number> => {
  for (let rows = 0; ; rows += 10) {
    try {
      await store.commit({ operations: Array.from({ length: 10 }, (_, n) => put(rows + n)) });
    } catch (error) {
      expect(error).toMatchObject({ code: "store_full" });
      return rows;
    }
  }
};

/**
 * Without sparse files, LMDB may extend the file to the size of its map, so the size does not show the space in use.
 */
const expectSmallFile = async (): Promise<void> => {
  if (systemAbilities().hasSparseFiles)
    expect((await stat(join(directory, "main.mdb"))).size).toBeLessThan(2 * MAP_BYTES_MAX);
};

describe("mapBytesMax", () => {
  it("rejects a commit that could exceed mapBytesMax without applying any of it, and still serves reads", async () => {
    const rows = await fill();
    expect(rows).toBeGreaterThan(400);
    const found = await store.getMany(Array.from({ length: rows + 10 }, (_, n) => key(n)));
    expect(found.filter((value) => value !== undefined).length).toBe(rows);
    await expectSmallFile();
  });

  it("accepts deletions when the database is full, and then accepts new rows again", async () => {
    const rows = await fill();
    await store.commit({ operations: Array.from({ length: rows / 2 }, (_, n) => ({ key: key(n), value: undefined })) });
    await store.commit({ operations: Array.from({ length: rows / 4 }, (_, n) => put(n)) });
    expect(await store.getMany([key(0), key(rows - 1)])).not.toContain(undefined);
  });

  it("rejects only the oversized commits in a commit group", async () => {
    const results = await Promise.allSettled([
      store.commit({ operations: [put(1)] }),
      store.commit({ operations: [put(2, 5 << 20)] }),
      store.commit({ operations: [put(3)] }),
    ]);
    expect(results.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "fulfilled"]);
    const found = await store.getMany([key(1), key(2), key(3)]);
    expect(found.map((value) => value?.length)).toEqual([1000, undefined, 1000]);
  });

  it("reuses freed pages when rows are overwritten", async () => {
    for (let round = 0; round < 100; round++)
      await store.commit({ operations: Array.from({ length: 100 }, (_, n) => put(n, 900 + round)) });
    await expectSmallFile();
  });
});

/** `prlimit`, from util-linux, changes the resource limits of a running process. */
const hasPrlimit = spawnSync("prlimit", ["--version"]).status === 0;

it.runIf(hasPrlimit).each([
  ["between two pages", 2 << 20],
  ["in the middle of a page and a write", (2 << 20) + 1_234],
])(
  "reports store_full when the disk fills up %s, still serves reads, and recovers once space is freed",
  async (_where, bytes) => {
    const args = [`--fsize=${bytes}:unlimited`, process.execPath, "test/full-disk.mjs", join(directory, "small")];
    const child = spawn("prlimit", args, {
      cwd: new URL("..", import.meta.url),
      // lmdb-js reports the full disk on stderr.
      stdio: ["ignore", "pipe", "ignore"],
    });
    const outcome = JSON.parse(await text(child.stdout));
    const { written } = outcome;
    expect(written).toBeGreaterThan(20);
    expect(outcome).toEqual({ code: "store_full", written, atFull: 2 * written, afterFreeing: 2 * written + 2 });
  },
);
