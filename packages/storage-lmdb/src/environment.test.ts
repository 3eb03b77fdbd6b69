import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { openEnvironment } from "./environment.js";
import { lmdbStorage } from "./lmdb-storage.js";

const MIB = 2 ** 20;

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), "storage-lmdb-map-"));
});

afterEach(() => rm(directory, { recursive: true }));

const mapBytesOf = async (file: string): Promise<number> => {
  const environment = await openEnvironment(file);
  const { mapSize } = environment.getStats() as { readonly mapSize: number };
  await environment.close();
  return mapSize;
};

it("starts with a small map, and grows it while snapshots and reads are in progress", async () => {
  expect(await mapBytesOf(join(directory, "main.mdb"))).toBe(64 * MIB);
  const key = (n: number): Uint8Array => Uint8Array.of(1, n);
  const value = (n: number): Buffer => Buffer.alloc(2 * MIB, n);
  const isIntact = ([found]: readonly (Uint8Array | undefined)[], n: number): boolean =>
    found !== undefined && value(n).equals(found);
  const storage = lmdbStorage(directory);
  await storage.open();
  // The second round reopens the file with a map of a different size, and outgrows that map too.
  for (const [from, to] of [
    [0, 40],
    [40, 80],
  ] as const) {
    const store = await storage.openStore("main");
    await store.commit({ operations: [{ key: key(from), value: value(from) }] });
    const snapshot = await store.snapshot();
    for (let n = from + 1; n < to; n += 1) {
      const commit = store.commit({ operations: [{ key: key(n), value: value(n) }] });
      expect(isIntact(await store.getMany([key(n - 1)]), n - 1)).toBe(true);
      await commit;
    }
    expect(isIntact(await snapshot.getMany([key(0)]), 0)).toBe(true);
    expect(await snapshot.getMany([key(to - 1)])).toEqual([undefined]);
    for (let n = 0; n < to; n += 1) expect(isIntact(await store.getMany([key(n)]), n)).toBe(true);
    await store.close();
  }
  await storage.close();
});

it("reports a database from a 32-bit system as intact, and leaves it unchanged", async () => {
  const page = Buffer.alloc(4_096);
  page.writeUInt32LE(0xbeefc0de, 16);
  page.writeUInt32LE(2, 20);
  page.writeUInt32LE(page.length, 32);
  const [file, content] = [join(directory, "main.mdb"), Buffer.concat([page, page])];
  await writeFile(file, content);
  await expect(openEnvironment(file)).rejects.toMatchObject({
    code: "storage_unavailable",
    message: expect.stringMatching(/written by a 32-bit process.*not damaged/),
  });
  expect(await readFile(file)).toEqual(content);
});

it("does not accumulate closed databases in memory", async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc");
  const useDatabase = async (name: string) => {
    const environment = await openEnvironment(join(directory, `${name}.mdb`));
    await environment.close();
    return new WeakRef(environment);
  };
  const closed = [await useDatabase("first"), await useDatabase("second")];
  await useDatabase("last");
  const countRetained = () => {
    collectGarbage();
    return closed.filter((reference) => reference.deref() !== undefined).length;
  };
  await expect.poll(countRetained).toBe(0);
});

it("starts the writing thread only once a large batch is complete", async () => {
  const environment = await openEnvironment(join(directory, "main.mdb"));
  const startWriting = vi.spyOn((environment as unknown as { env: { startWriting(): void } }).env, "startWriting");
  const wait = vi.spyOn(Atomics, "wait");
  onTestFinished(() => wait.mockRestore());
  const key = Buffer.from("key");
  await environment.batch(() => {
    // Above 300,000 operations, lmdb would sleep to let a running thread catch up.
    for (let count = 0; count < 301_000; count += 1) environment.remove(key);
    expect(startWriting).not.toHaveBeenCalled();
  });
  expect(wait).not.toHaveBeenCalled();
  await environment.close();
});
