import { randomUUID } from "node:crypto";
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
