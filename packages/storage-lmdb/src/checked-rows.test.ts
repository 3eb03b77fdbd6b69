import { describe, expect, it, onTestFinished, vi } from "vitest";
import { CheckedRows } from "./checked-rows.js";
import { DAMAGED, keyOf, rowOf, rowsOf, SampleDatabase, scan } from "./testing/sample-database.js";

const opened = async () => {
  const database = await SampleDatabase.of(rowsOf(20));
  return { database, store: await database.open() };
};

it("rejects a changed value, and then every other read and commit", async () => {
  const { database, store } = await opened();
  const earlier = await store.snapshot();
  database.replace("amount 12.", "amount 92.");
  await expect(store.getMany([keyOf(12)])).rejects.toMatchObject(DAMAGED);
  expect(await store.integrity.damaged).toMatchObject(DAMAGED);
  await expect(store.getMany([keyOf(1)])).rejects.toMatchObject(DAMAGED);
  await expect(earlier.getMany([keyOf(1)])).rejects.toMatchObject(DAMAGED);
  await expect(store.commit({ operations: [rowOf(1)] })).rejects.toMatchObject(DAMAGED);
  await expect(database.open()).rejects.toMatchObject(DAMAGED);
});

it.each(
  ["order 00012", "order 00000", "order 00019"].flatMap((key) => [
    [key, "a"],
    [key, "z"],
  ]),
)("does not report %s as absent after its first letter has become %s", async (key = "", letter = "") => {
  const { database, store } = await opened();
  database.replace(key, letter);
  await expect(store.getMany([Buffer.from(key)])).rejects.toMatchObject(DAMAGED);
});

it("needs two searches for three absent keys between two rows", async () => {
  const { store } = await opened();
  const search = vi.spyOn(CheckedRows.prototype, "firstKey");
  onTestFinished(() => search.mockRestore());
  const absent = ["b", "a", "c"].map((letter) => Buffer.from(`order 00012${letter}`));
  const values = await store.getMany([...absent, keyOf(12), keyOf(13)]);
  expect(values.map((value) => value !== undefined)).toEqual([false, false, false, true, true]);
  expect(search).toHaveBeenCalledTimes(2);
});

describe.each([false, true])("a scan with reverse set to %s", (reverse) => {
  const range = { from: keyOf(2), to: keyOf(18), reverse };

  it("does not end at a zeroed row", async () => {
    const { database, store } = await opened();
    database.overwrite(database.offsetOf(keyOf(12)) - 8, Buffer.alloc(32));
    await expect(scan(store, range)).rejects.toMatchObject(DAMAGED);
  });

  it("checks the keys if the values are not needed", async () => {
    const { database, store } = await opened();
    const snapshot = await store.snapshot();
    const keys: string[] = [];
    const visit = () =>
      snapshot.visit?.(
        range,
        { rowsMax: 100, bytesMax: 1e6, keysOnly: true },
        (key) => keys.push(`${Buffer.from(key)}`) > 0,
      );
    await visit();
    expect(keys).toEqual((await scan(store, range)).map((line) => line.split("=")[0]));
    database.replace("order 00012", "z");
    await expect(visit()).rejects.toMatchObject(DAMAGED);
  });

  it("does not end at a damaged key beyond the range", async () => {
    const { database, store } = await opened();
    database.replace("order 00012", reverse ? "a" : "z");
    await expect(scan(store, range)).rejects.toMatchObject(DAMAGED);
  });
});

it("does not skip the first row of a range if its key is damaged", async () => {
  const { database, store } = await opened();
  database.replace("order 00012", "a");
  await expect(scan(store, { from: keyOf(12) })).rejects.toMatchObject(DAMAGED);
});
