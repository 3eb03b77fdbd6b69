// Tests an import whose node is restored between two batches.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { openEditions } from "./editions.js";
import { importFile } from "./import-file.js";
import { replicaTarget } from "./import-target.js";
import { runImport } from "./run-import.js";

/** A batch has 500 rows. */
const ROWS = 510;
const OPTIONS = { kind: "product", key: "sku", update: false } as const;

const openNode = async () => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  const replica = await openReplica({ storage: memoryStorage() });
  onTestFinished(async () => {
    await replica.close();
    await rm(directory, { recursive: true });
  });
  const file = join(directory, "products.csv");
  const writeRows = (length: number) =>
    writeFile(file, `sku,name\n${Array.from({ length }, (_, at) => `p${at},tea\n`).join("")}`);
  await writeRows(ROWS);

  const backUp = async () => {
    const backup: Uint8Array[] = [];
    for await (const bytes of replica.backup()) backup.push(bytes.slice());
    return () => replica.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true });
  };

  /** Imports the file, and runs `interrupt` before a batch is written. */
  const importAround = async (interrupt: () => Promise<unknown>, interruptedBatch = 2) => {
    const target = replicaTarget(replica);
    const start: typeof target.start = async (request) => {
      const job = await target.start(request);
      const write = job.write.bind(job);
      let batches = 0;
      job.write = async () => {
        if (++batches === interruptedBatch) await interrupt();
        return write();
      };
      return job;
    };
    const editions = await openEditions(target, { current: { name: file } }, OPTIONS);
    return runImport({ ...target, start }, editions, { ...OPTIONS, name: file, file });
  };
  const countEntries = () => replica.status().totals.liveEntries;
  return { backUp, countEntries, importAround, importAll: () => importFile(replica, file, OPTIONS), writeRows };
};

test("an import writes nothing more once a restore has removed its first batch, and can be run again", async () => {
  const { backUp, countEntries, importAll, importAround } = await openNode();
  await expect(importAround(await backUp())).rejects.toMatchObject({ code: "database_replaced" });
  expect(countEntries()).toBe(0);
  expect(await importAll()).toMatchObject({ created: ROWS });
});

test("an import stops if a restore has removed the entries that its plan has found unchanged", async () => {
  const { backUp, countEntries, importAll, importAround, writeRows } = await openNode();
  const restore = await backUp();
  await writeRows(500);
  await importAll();
  await writeRows(ROWS);
  await expect(importAround(restore, 1)).rejects.toMatchObject({ code: "database_replaced" });
  expect(countEntries()).toBe(0);
});

test("an import continues after the restore of a backup that has its first batch", async () => {
  const { backUp, countEntries, importAround } = await openNode();
  const { sent } = await importAround(async () => (await backUp())());
  expect([sent.counts.created, countEntries()]).toEqual([ROWS, ROWS]);
});
