import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { importRows, listImports, RowSearch } from "@concordat/http-api/imports";
import { notesIn, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished, vi } from "vitest";
import { keepImports } from "./keep-imports.js";

const HOUR_MS = 3_600_000;

it("forgets after a week what an import replaced, though the same file comes again and again", async () => {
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

it("takes over that 0.2.0 has taken a list back, which can then come again", async () => {
  const [replica, stopping] = [await openReplica({ storage: memoryStorage() }), new AbortController()];
  const directory = await mkdtemp(join(tmpdir(), "concordat-"));
  onTestFinished(async () => {
    stopping.abort();
    await Promise.all([replica.close(), rm(directory, { recursive: true })]);
  });
  const [uuid, id, now] = [await replica.create({ name: "Ann" }), randomUUID(), new Date().toISOString()];
  await replica.delete(uuid);
  const lines = [
    { format: 1, id, file: "list.csv", startedAt: now },
    { atMicros: 1, line: 2, entries: [{ uuid }] },
    { undoneAt: now },
  ];
  const record = join(directory, "imports", `${id}.ndjson`);
  await mkdir(join(directory, "imports"));
  await writeFile(record, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
  await keepImports(replica, directory, stopping.signal);
  expect(existsSync(record)).toBe(false);

  const rows = [{ uuid: randomUUID() as Uuid, former: [uuid], isDerived: true, attributes: { name: "Ann" } }];
  const request = { id: randomUUID() as Uuid, file: "list.csv", line: 2, rows };
  expect((await importRows(replica, request, await RowSearch.open(replica, {}))).outcomes).toEqual(["created"]);
});
