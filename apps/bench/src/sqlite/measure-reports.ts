import { median } from "../report/measurement.js";
import { type Chain, chainHere, chainInSqlite, DAY_MS, orderMaker, placedAtOf } from "./chain.js";
import { cpuMs } from "./measure-orders.js";

export interface Results {
  readonly ours: number;
  readonly sqlite: number;
}

export interface ReportFigure extends Results {
  readonly what: string;
  /** The highest acceptable result, as a multiple of SQLite's result. */
  readonly goal: number;
  /** The CPU times of the report's first call, before the warm-up. */
  readonly first?: Results;
  readonly unit: string;
}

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

const ORDERS_TOGETHER = 1_000;
const ROUNDS = 5;
const ROUND_MS = 100;
const WARM_UP_MS = 1_000;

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

const measure = async ({ what, goal, run }: Report, chains: readonly Chain[], now: number): Promise<ReportFigure> => {
  const [results, firstMs]: [number[], number[]] = [[], []];
  for (const chain of chains) firstMs.push(await cpuMs(async () => results.push(await run(chain, now))));
  if (new Set(results).size > 1) throw new Error(`The results of "${what}" differ: ${results.join(" and ")}.`);
  for (const chain of chains) await msPerCall(() => run(chain, now), WARM_UP_MS);
  // Alternate between the databases, so that background load affects both equally.
  const times = chains.map((): number[] => []);
  for (let round = 0; round < ROUNDS; round += 1)
    for (const [at, chain] of chains.entries()) times[at]?.push(await msPerCall(() => run(chain, now), ROUND_MS));
  return { what, goal, ...resultsOf(times.map(median)), first: resultsOf(firstMs), unit: "ms" };
};

const resultsOf = ([ours = 0, sqlite = 1]: readonly number[]): Results => ({ ours, sqlite });

/** Fills both databases up to each of `sizes` in turn, and returns the figures for each size. */
export const measureReports = async (
  sqliteFolder: string,
  sizes: readonly number[],
): Promise<readonly (readonly ReportFigure[])[]> => {
  const here = await chainHere();
  const chains = [here, chainInSqlite(sqliteFolder)];
  const orderAt = orderMaker();
  const all: ReportFigure[][] = [];
  let written = 0;
  for (const size of sizes) {
    for (; written < size; written += ORDERS_TOGETHER) {
      const orders = Array.from({ length: ORDERS_TOGETHER }, (_, at) => orderAt(written + at));
      for (const chain of chains) await chain.add(orders);
    }
    const [ours = 0, sqlite = 1] = chains.map((chain) => chain.settle() / written);
    const figures: ReportFigure[] = [];
    for (const report of REPORTS) figures.push(await measure(report, chains, placedAtOf(written)));
    figures.push({ what: "Disk space per order", goal: 3, ours, sqlite, unit: "bytes" });
    const [refreshed, compacted] = [await here.refreshedBytes(), await here.compactedBytes()];
    for (const [what, bytes] of [
      ["The same, after a refresh", refreshed],
      ["The same, after compaction", compacted],
    ] as const)
      figures.push({ what, goal: 2.7, ours: bytes / written, sqlite, unit: "bytes" });
    all.push(figures);
  }
  for (const chain of chains) await chain.close();
  return all;
};
