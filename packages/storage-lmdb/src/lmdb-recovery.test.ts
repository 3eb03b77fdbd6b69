import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as durableFiles from "@concordat/storage/durable-files";
import { afterEach, expect, it, vi } from "vitest";
import * as diskSpace from "./disk-space.js";
import { DAMAGED, keyOf, linesOf, rowOf, rowsOf, SampleDatabase, scan } from "./testing/sample-database.js";
import { ALL_KEYS } from "./tree-walk.js";

afterEach(() => vi.restoreAllMocks());

const MARK = rowOf(99_999);
const without = (lost: number) => linesOf(rowsOf(23).filter((_, number) => number !== lost));

/** Returns the open storage of a crashed database with 20 rows in its file and 3 in its log. One row is damaged. */
const damagedAt = async (number: number): Promise<SampleDatabase> => {
  const running = await SampleDatabase.of(rowsOf(20));
  const store = await running.open();
  for (const logged of [20, 21, 22]) await store.commit({ operations: [rowOf(logged)] });
  const database = running.copy();
  database.replace(`amount ${number}.`, "x", number < 20 ? database.file : join(database.directory, "main.journal"));
  await expect(database.open()).rejects.toMatchObject(DAMAGED);
  return database;
};

it("salvages all other rows, and keeps the originals until they are erased", async () => {
  const database = await damagedAt(12);
  const { recovery } = database.storage;
  const original = readFileSync(database.file);
  const location = await recovery.salvage("main", () => [MARK]);
  expect(await scan(await database.open())).toEqual([...without(12), ...linesOf([MARK])]);
  expect(readFileSync(join(location, "main.mdb")).equals(original)).toBe(true);
  expect(await recovery.originals()).toMatchObject([{ location }]);
  await recovery.eraseOriginals();
  expect(existsSync(location)).toBe(false);
});

it("applies the log records behind a damaged record, and reports that any row may be outdated", async () => {
  const database = await damagedAt(21);
  expect(await database.salvage()).toEqual([ALL_KEYS]);
  expect(await scan(await database.open())).toEqual(without(21));
});

it("takes a damaged row from an older page, but does not bring back a deleted row", async () => {
  const database = await SampleDatabase.of(rowsOf(23));
  await (await database.open()).commit({ operations: [{ key: keyOf(5), value: undefined }] });
  await database.storage.close();
  database.replace("amount 12.", "x");
  await expect(database.open()).rejects.toMatchObject(DAMAGED);
  await database.salvage();
  expect(await scan(await database.open())).toEqual(without(5));
});

it("salvages into a temporary copy without changing the directory", async () => {
  const database = await damagedAt(12);
  const files = readdirSync(database.directory);
  const copy = await database.storage.recovery.salvagedCopy("main", () => []);
  expect(await scan(await copy.openStore((await copy.open()) as string))).toEqual(without(12));
  await copy.close();
  expect(await copy.open()).toBeUndefined();
  await copy.close();
  expect(readdirSync(database.directory)).toEqual(files);
  await expect(database.open()).rejects.toMatchObject(DAMAGED);
});

it("changes nothing if the disk is full", async () => {
  const database = await damagedAt(12);
  const files = readdirSync(database.directory);
  vi.spyOn(diskSpace, "lacksDiskSpace").mockResolvedValueOnce(false).mockResolvedValueOnce(true);
  await expect(database.salvage()).rejects.toMatchObject({ code: "store_full" });
  expect(readdirSync(database.directory)).toEqual(files);
  await database.salvage();
  expect(await scan(await database.open())).toEqual(without(12));
});

it("loses nothing more if the process crashes before any of its renames", async () => {
  const database = await damagedAt(12);
  const { renameFile } = durableFiles;
  const crashed: SampleDatabase[] = [];
  const spy = vi.spyOn(durableFiles, "renameFile").mockImplementation((from, to) => {
    crashed.push(database.copy());
    return renameFile(from, to);
  });
  await database.storage.recovery.salvage("main", () => [MARK]);
  spy.mockRestore();
  expect(crashed.length).toBeGreaterThanOrEqual(4);
  await expect(crashed[0]?.open()).rejects.toMatchObject(DAMAGED);
  await crashed[0]?.storage.recovery.salvage("main", () => [MARK]);
  for (const copy of crashed) expect(await scan(await copy.open())).toEqual([...without(12), ...linesOf([MARK])]);
});
