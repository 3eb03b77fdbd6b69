import { createApi } from "@concordat/http-api";
import { defineKinds, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { msPerCall } from "../sqlite/measure-reports.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";

const kinds = defineKinds({ customer: { email: { type: "string", unique: true } } });

const ENTRIES_TOGETHER = 1_000;
const ROUNDS = 5;
const ROUND_MS = 200;
const WARM_UP_MS = 1_000;

const emailOf = (at: number): string => `customer-${at}@example.com`;

/** Creates a database, and returns a function that looks up a different customer over HTTP on each call. */
const openCustomers = async (size: number) => {
  const replica = await openReplica({ storage: lmdbStorage(temporaryDirectory("lookup")), kinds });
  for (let start = 0; start < size; start += ENTRIES_TOGETHER)
    await replica.transact(async (tx) => {
      for (let at = start; at < Math.min(start + ENTRIES_TOGETHER, size); at += 1)
        await tx.kinds.customer.create({ email: emailOf(at) });
    });
  const api = createApi({ replica, version: "bench" });
  let sought = 0;
  const lookUp = async (): Promise<void> => {
    sought = (sought + 7_919) % size;
    const query = new URLSearchParams({ kind: "customer", filter: `email eq "${emailOf(sought)}"` });
    const response = await api.fetch(new Request(`http://localhost/v1/entries?${query}`));
    const { entries } = (await response.json()) as { readonly entries: readonly unknown[] };
    if (entries.length !== 1) throw new Error(`The lookup found ${entries.length} entries instead of 1.`);
  };
  return { size, replica, lookUp, times: [] as number[] };
};

/** Measures the CPU time of a lookup by a unique value through the HTTP handler. Returns a Markdown table. */
export const measureLookup = async (sizes: readonly number[]): Promise<string> => {
  const databases = [];
  for (const size of sizes) databases.push(await openCustomers(size));
  for (const { lookUp } of databases) await msPerCall(lookUp, WARM_UP_MS);
  // Alternate between the databases, so that background load affects them equally.
  for (let round = 0; round < ROUNDS; round += 1)
    for (const { lookUp, times } of databases) times.push(await msPerCall(lookUp, ROUND_MS));
  for (const { replica } of databases) await replica.close();
  const rows = databases.map(({ size, times }) => [size.toLocaleString("en-US"), `${median(times).toFixed(3)} ms`]);
  return markdownTable(["Entries", "CPU time of one request"], rows);
};
