import { randomUUID } from "node:crypto";
import { connect, entryRowReader, openReplica } from "@concordat/replica";
import type { Storage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { type EntryProjection, postgresStorage } from "@concordat/storage-postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { perSecond, timeOf } from "../report/measurement.js";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";
import { sized } from "../sized.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";

const ENTRIES = sized(10_000, 1_000);
const WRITES = sized(500, 4);
const WRITERS = sized(64, 2);
const ROUNDS = sized(3, 1);

/**
 * Benchmarks a replica on each storage backend, in this process and without network replication. Returns a Markdown
 * table with the best of three rounds.
 */
export const compareStorages = async (): Promise<string> => {
  const server = await startPostgres();
  if (server === undefined) throw new Error("PostgreSQL is not installed. Install it with: apt-get install postgresql");
  const url = (): string => `${server.url}?schema=bench_${randomUUID().slice(0, 8)}`;
  const storages = [
    () => lmdbStorage(temporaryDirectory("lmdb")),
    () => postgresStorage(url()),
    () => postgresStorage(url(), { entries: projectEntries }),
  ];
  const best = storages.map((): Record<string, number> => ({}));
  try {
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const [at, open] of storages.entries())
        for (const [what, rate] of Object.entries(await ratesOf(open)))
          (best[at] as Record<string, number>)[what] = Math.max(rate, best[at]?.[what] ?? 0);
    }
  } finally {
    await server.stop();
  }
  const rows = Object.entries(best[0] ?? {}).map(([what, lmdb]) => {
    const cells = best.map((rates) => `${shown(rates[what] ?? 0)}, ${((rates[what] ?? 0) / lmdb).toFixed(2)} ×`);
    return `| ${[what, ...cells].join(" | ")} |`;
  });
  return ["|  | LMDB | PostgreSQL | with `sql_entries` |", "| --- | --- | --- | --- |", ...rows].join("\n");
};

const shown = (rate: number): string => `${Math.round(rate).toLocaleString("en-US")}/s`;

const projectEntries: EntryProjection = async (store) => {
  const read = await entryRowReader(store);
  const timeText = (micros: number): string => new Date(micros / 1_000).toISOString();
  return (operations) =>
    read(operations).map(({ uuid, entry }) => {
      if (entry === undefined) return { uuid, isDeleted: true };
      const createdAt = timeText(entry.createdAt.ts);
      const modifiedAt = timeText(entry.modifiedAt.ts);
      return { uuid, attributes: JSON.stringify(entry.attributes), createdAt, modifiedAt };
    });
};

/** Returns the throughput per second of each operation. */
const ratesOf = async (newStorage: () => Storage): Promise<Readonly<Record<string, number>>> => {
  const supplier = await openReplica({ storage: newStorage() });
  for (let start = 0; start < ENTRIES; start += 1_000) {
    await supplier.transact(async (tx) => {
      for (let n = start; n < start + 1_000; n += 1) await tx.put(sampleUuid(n), sampleAttributes(n));
    });
  }
  const consumer = await openReplica({ storage: newStorage() });
  const write = async (count: number): Promise<void> => {
    for (let n = 0; n < count; n += 1) await consumer.create(sampleAttributes(n));
  };
  const refreshMs = await timeOf(async () => {
    const connection = connect(supplier, consumer);
    await consumer.waitFor(supplier.token(), { timeoutMs: 120_000 });
    connection.disconnect();
  });
  const oneMs = await timeOf(() => write(WRITES));
  const manyMs = await timeOf(() => Promise.all(Array.from({ length: WRITERS }, () => write(WRITES / 10))));
  const readMs = await timeOf(async () => {
    for (let n = 0; n < WRITES; n += 1) await consumer.get(sampleUuid(n));
  });
  await consumer.close();
  await supplier.close();
  return {
    [`refresh of ${ENTRIES.toLocaleString("en-US")} entries`]: perSecond(ENTRIES, refreshMs),
    "one writer": perSecond(WRITES, oneMs),
    [`${WRITERS} writers`]: perSecond((WRITES / 10) * WRITERS, manyMs),
    "reads by uuid, one by one": perSecond(WRITES, readMs),
  };
};
