import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { isWindows } from "../../../scripts/testing/platform-limits.js";
import { checkPages } from "./check-pages.js";
import { formatCurrent } from "./current-file.js";
import * as diskSpace from "./disk-space.js";
import { detectChecksums, hasForeignFreeList } from "./file-format.js";
import * as layout from "./page-layout.js";
import { DAMAGED, keyOf, linesOf, rowOf, rowsOf, SampleDatabase, scan } from "./testing/sample-database.js";
import { TransactionWriter } from "./transaction-writer.js";
import { ALL_KEYS } from "./tree-walk.js";

afterEach(() => vi.restoreAllMocks());

const ROWS = [...rowsOf(500), rowOf(500, 50_000)];
const ADDED = rowOf(501);

const currentOf = ({ directory }: SampleDatabase): string => readFileSync(join(directory, "CURRENT"), "utf8");

const contentOf = ({ directory }: SampleDatabase): string[] =>
  readdirSync(directory)
    .filter((file) => !/(LOCK|-lock)$/.test(file))
    .map((file) => `${file} ${readFileSync(join(directory, file), "base64")}`);

const expectConverted = async (database: SampleDatabase, rows = [...ROWS, ADDED]): Promise<void> => {
  await database.storage.close();
  expect(currentOf(database)).toBe(formatCurrent("main", "converted"));
  expect([await detectChecksums(database.file), await hasForeignFreeList(database.file)]).toEqual([true, false]);
  expect(await checkPages(database.file)).toEqual({ lostPages: 0 });
  expect(await scan(await database.open())).toEqual(linesOf(rows));
};

describe.each(["checksums", "plain"] as const)("a database in the format %s", (format) => {
  it("is read without a change, and is converted once, by the first commit", async () => {
    const database = await SampleDatabase.of(ROWS, format);
    const before = contentOf(database);
    const reader = await database.open();
    expect(await scan(reader)).toEqual(linesOf(ROWS));
    await reader.integrity.check();
    await reader.commit({ operations: [] });
    const store = await database.open();
    expect(contentOf(database)).toEqual(before);

    await store.commit({ operations: [ADDED] });
    await expectConverted(database);
    const { ino, mode } = statSync(database.file);
    if (!isWindows) expect(mode & 0o777).toBe(0o600);
    await (await database.open()).commit({ operations: [ADDED] });
    expect(statSync(database.file).ino).toBe(ino);
  });

  it("keeps its snapshots, its reads and the order of its commits during the conversion", async () => {
    const database = await SampleDatabase.of(ROWS, format);
    const store = await database.open();
    const earlier = await store.snapshot();
    const commits = [store.commit({ operations: [rowOf(501, 10)] }), store.integrity.check()];
    for (let isDone = false, turn = 1; !isDone; turn += 1, await new Promise(setImmediate)) {
      const [first, added] = await store.getMany([keyOf(0), ADDED.key]);
      expect(first).toHaveLength(100);
      isDone = added !== undefined;
      // One commit per turn would make the test's work grow with the slowness of the disk.
      if (isDone || Number.isInteger(Math.log2(turn))) commits.push(store.commit({ operations: [ADDED] }));
    }
    await Promise.all(commits);
    expect(linesOf((await earlier.scan(ALL_KEYS, { rowsMax: 1e6, bytesMax: 1e9 })).rows)).toEqual(linesOf(ROWS));
    await earlier.close();
    await expectConverted(database);
  });

  it("serves reads on a full disk, says how much space it needs, and converts once there is space", async () => {
    const database = await SampleDatabase.of(ROWS, format);
    const before = contentOf(database);
    const free = vi.spyOn(diskSpace, "freeBytes").mockResolvedValue(1 << 20);
    const store = await database.open();
    await expect(store.commit({ operations: [ADDED] })).rejects.toMatchObject({
      code: "store_full",
      isFinal: false,
      message: expect.stringMatching(/needs 1\.0 MiB/),
    });
    expect(await scan(store)).toEqual(linesOf(ROWS));
    expect(contentOf(database)).toEqual(before);
    free.mockRestore();
    await expect.poll(() => currentOf(database)).toBe(formatCurrent("main", "converted"));
    await expectConverted(database, ROWS);
  });

  it("is salvaged instead of converted if its rows are damaged", async () => {
    const database = await SampleDatabase.of(ROWS, format);
    database.replace("order 00250", "z");
    await expect(database.open()).rejects.toMatchObject(DAMAGED);
    await database.salvage();
    await (await database.open()).commit({ operations: [...ROWS, ADDED] });
    await expectConverted(database);
  });

  it.each([
    ["missing", undefined],
    ["written by hand", "main"],
    ["that of a converted database", formatCurrent("main", "converted")],
  ])("is converted if CURRENT is %s", async (_how, text) => {
    const database = await SampleDatabase.of(ROWS, format);
    expect(await hasForeignFreeList(database.file)).toBe(true);
    if (text === undefined) rmSync(join(database.directory, "CURRENT"));
    else writeFileSync(join(database.directory, "CURRENT"), text);
    const { ino } = statSync(database.file);
    await (await database.open()).commit({ operations: [ADDED] });
    expect(statSync(database.file).ino).not.toBe(ino);
    await database.storage.makeCurrent("main");
    await expectConverted(database);
  });

  it("is converted if the layout of its pages is unknown", async () => {
    const database = await SampleDatabase.of(ROWS, format);
    const isKnown = vi.spyOn(layout, "isLayoutKnown").mockReturnValue(false);
    await (await database.open()).commit({ operations: [ADDED] });
    isKnown.mockRestore();
    await expectConverted(database);
  });
});

it("leaves no file behind if the disk fills up during the copy", async () => {
  const database = await SampleDatabase.of(ROWS, "checksums");
  const before = contentOf(database);
  const store = await database.open();
  const full = Object.assign(new Error("Disk quota exceeded"), { code: "ENOSPC" });
  vi.spyOn(TransactionWriter.prototype, "write").mockRejectedValueOnce(full);
  const commit = () => store.commit({ operations: [ADDED] }).catch((error: unknown) => error);
  expect(await commit()).toMatchObject({ code: "store_full", message: expect.stringMatching(/needs up to 2 MiB/) });
  expect(contentOf(database)).toEqual(before);
  await expect.poll(commit).toBeUndefined();
  await expectConverted(database);
});

it("remembers damage that a caller reports before the conversion", async () => {
  const database = await SampleDatabase.of(ROWS, "plain");
  const store = await database.open();
  store.integrity.reportDamage("a value cannot be decoded");
  await expect(store.commit({ operations: [ADDED] })).rejects.toMatchObject(DAMAGED);
  await expect(database.open()).rejects.toMatchObject(DAMAGED);
});

it("reports damage that is found after the conversion", async () => {
  const database = await SampleDatabase.of(ROWS, "plain");
  const store = await database.open();
  await store.commit({ operations: [ADDED] });
  database.replace("amount 250.", "x");
  await expect(store.getMany([keyOf(250)])).rejects.toMatchObject(DAMAGED);
  expect(await store.integrity.damaged).toMatchObject(DAMAGED);
});

it.each([
  ["converting", ROWS],
  ["converted", [ADDED]],
])("continues after a crash that has left the file main.%s", async (extension, rows) => {
  const [database, copy] = [await SampleDatabase.of(ROWS, "checksums"), await SampleDatabase.of([ADDED])];
  const left = join(database.directory, `main.${extension}`);
  renameSync(copy.file, left);
  expect(await scan(await database.open())).toEqual(linesOf(rows));
  expect(existsSync(left)).toBe(false);
});

it("does not convert a database of this version that is not current", async () => {
  const database = await SampleDatabase.of(ROWS);
  const commitToOther = async (): Promise<number> => {
    await database.open();
    const store = await database.storage.openStore("other");
    for (let round = 0; round < 4; round += 1) await store.commit({ operations: ROWS });
    return statSync(join(database.directory, "other.mdb")).ino;
  };
  expect(await commitToOther()).toBe(await commitToOther());
});
