import { processorMs } from "../subject/processor-time.js";
import { ordersInCrSqlite } from "./cr-sqlite.js";
import { type BulkWrites, type Orders, ordersHere, ordersInSqlite } from "./orders.js";

/*
 * Measures one database. Each database needs its own process, because the CPU time of a process includes the threads
 * of the compiler, the garbage collector and the checkpoints.
 */

/**
 * A job's CPU times in its first round (`cold`), and after V8 has optimised the code (`warm`). They are in microseconds
 * per entry written or read, or per query.
 */
export interface OrderFigures {
  readonly what: string;
  readonly cold: number;
  readonly warm: number;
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

const DATABASES = {
  concordat: async () => measureJobs(JOBS, await ordersHere()),
  sqlite: async (folder: string) => measureJobs(JOBS, ordersInSqlite(folder)),
  "cr-sqlite": async (folder: string) => measureJobs(BULK_JOBS, await ordersInCrSqlite(folder, true)),
  "wasm-sqlite": async (folder: string) => measureJobs(BULK_JOBS, await ordersInCrSqlite(folder, false)),
};

export type DatabaseName = keyof typeof DATABASES;

let figures: AsyncGenerator<OrderFigures, undefined>;

/** @param folder where the database's package is installed. */
export const open = async (name: DatabaseName, folder: string): Promise<void> => {
  figures = await DATABASES[name](folder);
};

/** Measures the next job, or returns `undefined` after the last one. */
export const measureNext = async (): Promise<OrderFigures | undefined> => (await figures.next()).value;

async function* measureJobs<Store extends BulkWrites>(
  jobs: readonly Job<Store>[],
  store: Store,
): AsyncGenerator<OrderFigures, undefined> {
  let entries = 0;
  for (const { what, calls, warmUp, prepare, run } of jobs) {
    await prepare?.(store);
    await store.checkpoint?.();
    let done = 0;
    /** Each measurement starts with an empty log and ends with a checkpoint, so it covers whole checkpoint cycles. */
    const measure = async (rounds: number): Promise<number> => {
      const ms = await cpuMs(async () => {
        for (let round = 0; round < rounds; round += 1, done += calls) await run(store, done, done + calls);
        await store.checkpoint?.();
      });
      return (ms * 1_000) / rounds / (what === "read all" ? entries : calls);
    };
    const cold = await measure(1);
    await measure(warmUp / calls - 1);
    const warm = await measure(ROUNDS);
    // The first job creates the entries, so its call count gives the number of entries.
    entries ||= done;
    yield { what, cold, warm };
  }
}
