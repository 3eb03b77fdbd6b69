import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { KeyRange, Operation, Row, Snapshot, VisitOptions } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { lmdbStorage } from "./lmdb-storage.js";

const keyOf = (at: number): Uint8Array => new Uint8Array(1 + (at % 3)).fill(at);
const put = (at: number, bytes: number): Operation => ({ key: keyOf(at), value: new Uint8Array(bytes).fill(at) });

/**
 * Returns a snapshot whose LMDB file contains the even keys from 2 to 40. The `recent` operations are committed only to
 * the memtable.
 */
const snapshotWith = async (recent: readonly Operation[]): Promise<Snapshot> => {
  const folder = await mkdtemp(join(tmpdir(), "visit-"));
  const storage = lmdbStorage(folder);
  onTestFinished(() => storage.close().then(() => rm(folder, { recursive: true })));
  await storage.open();
  const first = await storage.openStore("main");
  // Some values are empty, and one is larger than the lmdb-js read buffer.
  const operations = Array.from({ length: 20 }, (_, at) => put(2 * at + 2, at === 9 ? 200_000 : at % 4));
  await first.commit({ operations });
  await first.close();
  const store = await storage.openStore("main");
  await store.commit({ operations: recent });
  return store.snapshot();
};

const NO_LIMITS = { rowsMax: 1_000, bytesMax: 1 << 20 };

const visited = async (snapshot: Snapshot, range: KeyRange, options: VisitOptions = NO_LIMITS) => {
  const rows: Row[] = [];
  const last = await snapshot.visit?.(
    range,
    options,
    (key, value) => rows.push({ key: key.slice(), value: value.slice() }) > 0,
  );
  return { rows, last };
};

const textOf = (rows: readonly Row[]): string[] =>
  rows.map(({ key, value }) => `${key} ${Buffer.from(value).toString("hex")}`);

it.each<[string, Operation[]]>([
  ["only in the file", []],
  ["partly in the memtable", [put(1, 2), put(8, 9), put(9, 0), { key: keyOf(12), value: undefined }, put(41, 1)]],
])("visits the same rows as a scan returns, with rows %s", async (_, recent) => {
  const snapshot = await snapshotWith(recent);
  const ranges = [{ from: new Uint8Array() }, { from: keyOf(8), to: keyOf(30) }, { from: keyOf(12), to: keyOf(15) }];
  for (const range of [...ranges, { from: keyOf(2), to: new Uint8Array() }])
    for (const reverse of [false, true]) {
      const { rows } = await snapshot.scan({ ...range, reverse }, NO_LIMITS);
      const all = await visited(snapshot, { ...range, reverse });
      expect([textOf(all.rows), all.last]).toEqual([textOf(rows), undefined]);
      const keys = await visited(snapshot, { ...range, reverse }, { ...NO_LIMITS, keysOnly: true });
      expect(keys.rows.map(({ key }) => key)).toEqual(rows.map(({ key }) => key));
    }
});

it("visit stops at a limit or when the callback returns false, and returns a key that stays valid", async () => {
  const snapshot = await snapshotWith([]);
  const range = { from: keyOf(2) };
  const stops = [
    (await visited(snapshot, range, { ...NO_LIMITS, rowsMax: 3 })).last,
    (await visited(snapshot, range, { ...NO_LIMITS, rowsMax: 4, keysOnly: true })).last,
    (await visited(snapshot, range, { ...NO_LIMITS, bytesMax: 1_000 })).last,
    await snapshot.visit?.(range, NO_LIMITS, (key) => key[0] !== 10),
  ];
  expect(stops).toEqual([6, 8, 20, 10].map(keyOf));
});

it("visit rethrows the callback's error unchanged, and later reads return copies again", async () => {
  const snapshot = await snapshotWith([]);
  const error = new Error("too many groups");
  const visiting = snapshot.visit?.({ from: keyOf(2) }, NO_LIMITS, () => {
    throw error;
  });
  await expect(visiting).rejects.toBe(error);
  expect(await snapshot.getMany([keyOf(4), keyOf(12)])).toEqual([Uint8Array.of(4), Uint8Array.of(12)]);
});
