import { randomUUID } from "node:crypto";
import { mkdir, mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { importRows, listImports, RowSearch, undoImport } from "@concordat/import/write";
import { notesIn, openReplica, type Replica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished, vi } from "vitest";
import { keepImports } from "./keep-imports.js";

const HOUR_MS = 3_600_000;

it("discards an import's undo data after a week, even if the same file is imported repeatedly", async () => {
  const [replica, stopping] = [await openReplica({ storage: memoryStorage() }), new AbortController()];
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "Date"] });
  onTestFinished(async () => {
    stopping.abort();
    vi.useRealTimers();
    await replica.close();
  });
  await keepImports(replica, "no such folder", stopping.signal);
  const uuid = await replica.create({ name: "Erika" });
  const importing = async (name: string): Promise<Uuid> => {
    const request = { id: randomUUID() as Uuid, file: "stock.csv", line: 2, rows: [{ uuid, attributes: { name } }] };
    await importRows(replica, request, await RowSearch.open(replica, {}));
    return request.id;
  };
  const note = async () => (await replica.transact((transaction) => notesIn(transaction).read([uuid]))).result.join();

  await importing("Fay");
  vi.setSystemTime(Date.now() + 6 * 24 * HOUR_MS);
  const id = await importing("Gus");
  expect(await note()).toContain("Erika");
  vi.setSystemTime(Date.now() + 24 * HOUR_MS);
  vi.advanceTimersByTime(HOUR_MS);
  await expect.poll(() => listImports(replica)).toMatchObject([{ id }]);
  expect(await note()).not.toContain("Erika");
  expect(await note()).toContain("Fay");
});

/** Migrates 0.2.0 import records with the given lines after their headers, and returns their IDs. */
const takeOver = async (replica: Replica, ...records: readonly (readonly object[])[]): Promise<readonly Uuid[]> => {
  const [directory, stopping] = [await mkdtemp(join(tmpdir(), "concordat-")), new AbortController()];
  onTestFinished(async () => {
    stopping.abort();
    await Promise.all([replica.close(), rm(directory, { recursive: true })]);
  });
  await mkdir(join(directory, "imports"));
  const ids = records.map((_, at) => `0000000${at}-0000-4000-8000-000000000000` as Uuid);
  for (const [at, id] of ids.entries()) {
    const head = { format: 1, id, file: `list-${at}`, startedAt: new Date(Date.now() + at).toISOString() };
    const text = [head, ...(records[at] ?? [])].map((line) => `${JSON.stringify(line)}\n`).join("");
    await writeFile(join(directory, "imports", `${id}.ndjson`), text);
  }
  await keepImports(replica, directory, stopping.signal);
  expect(await readdir(join(directory, "imports"))).toEqual([]);
  return ids;
};

it("migrates the record of an import that was undone in 0.2.0, so that the file can be imported again", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  const uuid = await replica.create({ name: "Ann" });
  await replica.delete(uuid);
  await takeOver(replica, [{ atMicros: 1, line: 2, entries: [{ uuid }] }, { undoneAt: new Date().toISOString() }]);

  const rows = [{ uuid: randomUUID() as Uuid, former: [uuid], isDerived: true, attributes: { name: "Ann" } }];
  const request = { id: randomUUID() as Uuid, file: "list.csv", line: 2, rows };
  expect((await importRows(replica, request, await RowSearch.open(replica, {}))).outcomes).toEqual(["created"]);
});

it("undoes consecutive imports recorded by 0.2.0, including their counter increments", async () => {
  const replica = await openReplica({ storage: memoryStorage(), attributes: { stock: { merge: "counter" } } });
  const uuid = randomUUID() as Uuid;
  const editions = [
    { town: "Bern", stock: 3 },
    { town: "Chur", stock: 8 },
    { town: "Zug", stock: 9 },
  ];
  const records: object[][] = [];
  for (const attributes of editions) {
    const entry = await replica.get(uuid);
    const before = entry && { attributes: entry.attributes, modifiedMicros: entry.modifiedAt.ts };
    await replica.transact((transaction) => transaction.put(uuid, attributes));
    records.push([{ atMicros: (await replica.get(uuid))?.modifiedAt.ts, line: 2, entries: [{ uuid, before }] }]);
  }
  const shown = [];
  for (const id of (await takeOver(replica, ...records)).toReversed()) {
    await undoImport(replica, id);
    shown.push((await replica.get(uuid))?.attributes);
  }
  expect(shown).toEqual([editions[1], editions[0], undefined]);
});
