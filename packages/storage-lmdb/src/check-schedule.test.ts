import fs from "node:fs";
import { join } from "node:path";
import { keySuccessor } from "@concordat/storage";
import { afterEach, describe, expect, it, vi } from "vitest";
import { readCheckState } from "./check-state.js";
import { DAMAGED, keyOf, rowsOf, SampleDatabase, scan } from "./testing/sample-database.js";
import * as threadShare from "./thread-share.js";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Returns a database that is too large to be checked at every start, with damage in its last row. */
const largeAndDamaged = async (): Promise<SampleDatabase> => {
  const database = await SampleDatabase.of(rowsOf(1_300, 8_000));
  database.replace("amount 1299.", "x");
  return database;
};

describe("a start with a large file", () => {
  it("checks the file only after two crashes in a row", async () => {
    const database = await largeAndDamaged();
    for (let start = 0; start < 3; start += 1) await database.open();
    const crashed = database.copy();
    await crashed.open();
    await expect(crashed.copy().open()).rejects.toMatchObject(DAMAGED);
  });

  it("checks the file after damage was seen, and opens it if the damage has gone", async () => {
    const database = await largeAndDamaged();
    await expect((await database.open()).getMany([keyOf(1_299)])).rejects.toMatchObject(DAMAGED);
    await expect(database.open()).rejects.toMatchObject(DAMAGED);
    database.replace("xmount", "a");
    await database.open();
  });
});

it("finds damage in the background, in steps that continue after a restart", async () => {
  const database = await largeAndDamaged();
  vi.useFakeTimers({ toFake: ["setTimeout", "performance"] });
  vi.spyOn(threadShare, "pause").mockResolvedValue();
  const first = await database.open();
  await vi.advanceTimersByTimeAsync(5_000);
  while (!readCheckState(join(database.directory, "main")).nextKey) await threadShare.nextTurn();
  await first.getMany([keyOf(0)]);
  const second = await database.open();
  await vi.advanceTimersByTimeAsync(5_000);
  expect(await second.integrity.damaged).toMatchObject(DAMAGED);
});

it("keeps reported damage until the database is salvaged", async () => {
  const database = await SampleDatabase.of(rowsOf(3));
  expect((await database.open()).integrity.reportDamage("an entry cannot be decoded")).toMatchObject(DAMAGED);
  await expect(database.open()).rejects.toMatchObject(DAMAGED);
  await database.salvage();
  await database.open();
});

describe("a read error", () => {
  /** Opens a database in which the first reads of one row fail. */
  const withReadErrors = async (code: string, count: number) => {
    const database = await SampleDatabase.of(rowsOf(300));
    const offset = database.offsetOf("amount 299.");
    const store = await database.open();
    const { readSync } = fs;
    let left = count;
    vi.spyOn(threadShare, "pause").mockResolvedValue();
    vi.spyOn(fs, "readSync").mockImplementation(((...call: [number, Buffer, number, number, number]) => {
      const [, , , length, position] = call;
      if (position <= offset && offset < position + length && left-- > 0)
        throw Object.assign(new Error(code), { code });
      return readSync(...call);
    }) as typeof readSync);
    return { database, store };
  };

  it("is not damage if it passes", async () => {
    const { store } = await withReadErrors("EIO", 6);
    await store.integrity.check();
  });

  it("is not damage if it does not come from the disk", async () => {
    const { store } = await withReadErrors("ENOMEM", 1);
    await expect(store.integrity.check()).rejects.toMatchObject({ code: "store_io", isFinal: false });
    await store.integrity.check();
  });

  it("is not damage if the disk cannot be written either", async () => {
    const { database, store } = await withReadErrors("EIO", Number.POSITIVE_INFINITY);
    fs.mkdirSync(`${database.file}.read-probe`);
    await expect(store.integrity.check()).rejects.toMatchObject({ code: "store_io", isFinal: false });
  });

  it("is damage if it persists, and the other pages are salvaged", async () => {
    const { database, store } = await withReadErrors("EIO", Number.POSITIVE_INFINITY);
    await expect(store.integrity.check()).rejects.toMatchObject(DAMAGED);
    await store.close();
    const gaps = await database.salvage();
    vi.restoreAllMocks();
    const kept = await scan(await database.open());
    expect(kept.length).toBeGreaterThan(200);
    expect(gaps).toEqual([{ from: keySuccessor(keyOf(kept.length - 1)) }]);
  });
});
