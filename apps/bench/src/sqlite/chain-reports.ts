import { untilIdle } from "../subject/processor-time.js";
import { type Chain, chainHere, chainInSqlite, DAY_MS, orderMaker, placedAtOf, type ReplicatedChain } from "./chain.js";
import { cpuMs } from "./measure-orders.js";

/* Runs the reports on one database, in its own process. */

interface Report {
  readonly what: string;
  readonly goal: number;
  /** @param now the time of the last order */
  run(chain: Chain, now: number): number | Promise<number>;
}

const REPORTS: readonly Report[] = [
  { what: "A shop's newest 20 open orders", goal: 3, run: (chain) => chain.newestOpen() },
  { what: "The first 20 orders by shop and time", goal: 5, run: (chain) => chain.firstByShopAndTime() },
  { what: "The newest 20 orders of a supplier's products", goal: 5, run: (chain) => chain.newestOfSupplier() },
  { what: "A shop's sum over 30 days", goal: 5, run: (chain, now) => chain.sumOfShop(now - 30 * DAY_MS) },
  { what: "Sum by shop for one day", goal: 5, run: (chain, now) => chain.sumByShop(now - DAY_MS) },
  { what: "Sum by shop for all orders", goal: 5, run: (chain) => chain.sumByShop() },
  { what: "Count by status", goal: 3, run: (chain) => chain.countByStatus() },
  { what: "Text search, all hits", goal: 8, run: (chain) => chain.search("zeppelin") },
];

/** Returns the CPU time of one call in milliseconds, averaged over as many calls as fit into `totalMs`. */
export const msPerCall = async (call: () => unknown, totalMs: number): Promise<number> => {
  let [calls, ms] = [0, 0];
  for (let batch = 1; ms < totalMs; batch *= 2) {
    ms += await cpuMs(async () => {
      for (let at = 0; at < batch; at += 1) await call();
    });
    calls += batch;
  }
  return ms / calls;
};

const ORDERS_TOGETHER = 1_000;

const orderAt = orderMaker();
let chain: Chain;
let written = 0;

/** Opens SQLite if its folder is given, and otherwise Concordat. Returns the list of reports. */
export const open = async (sqliteFolder?: string): Promise<readonly Omit<Report, "run">[]> => {
  chain = sqliteFolder === undefined ? await chainHere() : chainInSqlite(sqliteFolder);
  return REPORTS.map(({ what, goal }) => ({ what, goal }));
};

/** Adds orders until there are at least `size`, and returns the disk space per order in bytes. */
export const growTo = async (size: number): Promise<number> => {
  for (; written < size; written += ORDERS_TOGETHER)
    await chain.add(Array.from({ length: ORDERS_TOGETHER }, (_, at) => orderAt(written + at)));
  await untilIdle();
  return chain.settle() / written;
};

const runReport = (report: number): number | Promise<number> =>
  (REPORTS[report] as Report).run(chain, placedAtOf(written));

/** Runs a report once, and returns its result and its CPU time in milliseconds. */
export const runOnce = async (report: number): Promise<{ readonly result: number; readonly ms: number }> => {
  let result = 0;
  const ms = await cpuMs(async () => {
    result = await runReport(report);
  });
  return { result, ms };
};

export const msPerRun = (report: number, totalMs: number): Promise<number> =>
  msPerCall(() => runReport(report), totalMs);

/** Returns the disk space per order in a copy of Concordat's database, in bytes. */
export const bytesOfCopy = async (copy: "refreshedBytes" | "compactedBytes"): Promise<number> =>
  (await (chain as ReplicatedChain)[copy]()) / written;
