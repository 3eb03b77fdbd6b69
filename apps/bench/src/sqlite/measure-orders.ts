import { median } from "../report/measurement.js";
import { processorMs } from "../subject/processor-time.js";
import { ordersInCrSqlite } from "./cr-sqlite.js";
import { type BulkWrites, type Orders, ordersHere, ordersInSqlite } from "./orders.js";

/** CPU times in microseconds, per entry written or read, or per query. */
export interface Times {
  readonly microseconds: number;
  readonly baseline: number;
}

/** A job's CPU times in its first round (`cold`), and after V8 has optimised the code (`warm`). */
export interface OrderFigures {
  readonly what: string;
  readonly cold: Times;
  readonly warm: Times;
}

const ENTRIES = 20_000;
const TOGETHER = 1_000;
const ROUNDS = 5;

interface Job<Store> {
  readonly what: string;
  readonly calls: number;
  /** The number of calls after which V8 has optimised the code. */
  readonly warmUp: number;
  prepare?(orders: Store): unknown;
  run(orders: Store, from: number, to: number): unknown;
}

const one =
  (call: (orders: Orders, at: number) => unknown): Job<Orders>["run"] =>
  async (orders, from, to) => {
    for (let at = from; at < to; at += 1) await call(orders, at);
  };

const BULK_JOBS: readonly Job<BulkWrites>[] = [
  {
    what: "create, 1,000 per transaction",
    calls: TOGETHER,
    warmUp: ENTRIES,
    run: (orders, from, to) => orders.create(from, to),
  },
  {
    what: "modify, 1,000 per transaction",
    calls: TOGETHER,
    warmUp: 10_000,
    run: (orders, from, to) => orders.modify(from, to),
  },
];

const JOBS: readonly Job<Orders>[] = [
  ...BULK_JOBS,
  {
    what: "look up by a unique value",
    calls: TOGETHER,
    warmUp: 20_000,
    run: one((orders, at) => orders.byNumber(at)),
  },
  { what: "get by uuid", calls: TOGETHER, warmUp: 20_000, run: one((orders, at) => orders.get(at)) },
  { what: "newest 20 with a given status", calls: 200, warmUp: 3_000, run: one((orders) => orders.newestPaid()) },
  { what: "read all", calls: 1, warmUp: 5, run: one((orders) => orders.all()) },
  { what: "one durable write", calls: 500, warmUp: 3_000, run: one((orders, at) => orders.modifyOne(at)) },
  {
    what: "one durable write, with history",
    calls: 500,
    warmUp: 3_000,
    prepare: (orders) => orders.recordHistory(),
    // SQLite skips the write if a row is unchanged, so this job must write different values than the previous job.
    run: one((orders, at) => orders.modifyOne(ENTRIES + at)),
  },
];

export const cpuMs = async (work: () => unknown): Promise<number> => {
  const beforeMs = processorMs();
  await work();
  return processorMs() - beforeMs;
};

/**
 * Measures all jobs on Concordat, with better-sqlite3 as the baseline. Call this function in a fresh process, because
 * V8 has already optimised any code that ran earlier.
 */
export const measureOrders = async (sqliteFolder: string): Promise<readonly OrderFigures[]> => {
  const stores = [await ordersHere(), ordersInSqlite(sqliteFolder)];
  const figures = await measureJobs(JOBS, stores);
  for (const store of stores) await store.close();
  return figures;
};

/** Measures the bulk writes on cr-sqlite. The baseline is the same build of SQLite without replication. */
export const measureCrSqlite = async (folder: string): Promise<readonly OrderFigures[]> =>
  measureJobs(BULK_JOBS, await ordersInCrSqlite(folder));

/** @param stores The measured database, followed by its baseline. */
const measureJobs = async <Store>(
  jobs: readonly Job<Store>[],
  stores: readonly Store[],
): Promise<readonly OrderFigures[]> => {
  const figures: OrderFigures[] = [];
  let entries = 0;
  for (const { what, calls, warmUp, prepare, run } of jobs) {
    for (const store of stores) await prepare?.(store);
    let done = 0;
    /** Alternates between the databases, and returns the median time for each. */
    const timesOf = async (rounds: number): Promise<readonly number[]> => {
      const times = stores.map((): number[] => []);
      for (let round = 0; round < rounds; round += 1, done += calls)
        for (const [at, store] of stores.entries()) times[at]?.push(await cpuMs(() => run(store, done, done + calls)));
      return times.map(median);
    };
    const skip = async (until: number): Promise<void> => {
      for (; done < until; done += calls) for (const store of stores) await run(store, done, done + calls);
    };
    const cold = await timesOf(1);
    await skip(warmUp);
    const warm = await timesOf(ROUNDS);
    // The first job creates the entries, so its call count gives the number of entries.
    entries ||= done;
    const perItem = (times: readonly number[]): Times => {
      const [microseconds = 0, baseline = 0] = times.map(
        (ms) => (ms * 1_000) / (what === "read all" ? entries : calls),
      );
      return { microseconds, baseline };
    };
    figures.push({ what, cold: perItem(cold), warm: perItem(warm) });
  }
  return figures;
};
