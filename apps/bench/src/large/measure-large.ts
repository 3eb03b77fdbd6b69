import { createReadStream, createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { defineKinds, type KindReplica, sharedReplica } from "@concordat/concordat";
import { createMonitoring } from "@concordat/concordat/http";
import { sized } from "../sized.js";
import { processorMs } from "../subject/processor-time.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";

const SHOPS = 20;
const PRODUCTS = 200;
const LINES_PER_ORDER = 3;
const ORDERS_PER_TRANSACTION = sized(250, 10);
/** The orders that are sold after the backup, and that the restore therefore discards. */
const DISCARDED_ORDERS = sized(250, 10);
const WRITE_INTERVAL_MS = 250;
const SCRAPE_INTERVAL_MS = sized(2_000, 10);

const kinds = defineKinds({
  product: {
    area: { type: "string", initial: "all", index: true, fixed: true },
    sku: { type: "string", required: true, uniqueWith: ["area"] },
  },
  order: {
    area: { type: "string", required: true, index: true, indexWith: ["paidAt", "cents"], fixed: true },
    status: { type: "string", required: true, index: true },
    cents: { type: "integer", required: true },
    paidAt: { type: "date", ordered: true },
  },
  line: {
    order: { reference: "order", required: true, belongs: "cascade" },
    product: { reference: "product", required: true },
    cents: { type: "integer" },
    quantity: { type: "integer" },
  },
});

type Hub = KindReplica<typeof kinds>;

/** The elapsed time, and the CPU time of all threads, which depends less on other load. */
interface Duration {
  readonly elapsedMs: number;
  readonly processorMs: number;
}

/** Grows one hub to each of the `sizes`, in entries, and prints what a scrape and a restore cost at that size. */
export const measureLarge = async (sizes: readonly number[], print: (line: string) => void): Promise<void> => {
  const directory = temporaryDirectory("large");
  const backup = join(directory, "hub.concordat");
  const ignore = (): void => undefined;
  const log = { debug: ignore, info: ignore, warn: ignore, error: ignore };
  print("Each cell has the elapsed time in seconds, and the CPU time in parentheses.\n");
  print("| Entries | Slowest scrape | Count of conflicts | Backup | Restore | Slowest write during the restore |");
  print("| ---: | ---: | ---: | ---: | ---: | ---: |");
  for (const size of sizes.toSorted((left, right) => left - right)) {
    const getDb = sharedReplica({ directory: join(directory, "hub"), kinds, area: "area", log });
    const db = await getDb();
    await sell(db, Math.ceil((size - db.status().totals.liveEntries) / (1 + LINES_PER_ORDER)));
    const scrapes: Duration[] = [];
    const count = await durationOf(() => scrapeUntilCounted(createMonitoring(getDb, { access: "unchecked" }), scrapes));
    const backingUp = await durationOf(() => pipeline(db.backup(), createWriteStream(backup)));
    await sell(db, DISCARDED_ORDERS);
    const restoring = durationOf(() => restore(db, backup));
    const writes = await writeDuring(db, restoring);
    const durations = [longest(scrapes), count, backingUp, await restoring, longest(writes)];
    print(`| ${[size.toLocaleString("en"), ...durations.map(formatDuration)].join(" | ")} |`);
    await getDb.close();
  }
};

const sell = async (db: Hub, orders: number): Promise<void> => {
  if ((await db.kinds.product.count()) === 0)
    await db.transact(async (tx) => {
      for (let at = 0; at < PRODUCTS; at += 1) await tx.kinds.product.create({ sku: `sku-${at}` });
    });
  const products = (await db.kinds.product.query()).entries.map(({ uuid }) => uuid);
  for (let start = 0; start < orders; start += ORDERS_PER_TRANSACTION)
    await db.transact(async ({ kinds: { line, order } }) => {
      for (let at = start; at < Math.min(orders, start + ORDERS_PER_TRANSACTION); at += 1) {
        const uuid = await order.create({ area: `shop-${at % SHOPS}`, status: "paid", cents: 900, paidAt: new Date() });
        for (let position = 0; position < LINES_PER_ORDER; position += 1) {
          const product = products[(7 * at + position) % PRODUCTS] as (typeof products)[number];
          await line.create({ order: uuid, product, cents: 300, quantity: 1 });
        }
      }
    });
};

/**
 * Scrapes until the metrics include the first count of conflicts, and adds the duration of each scrape to `scrapes`.
 */
const scrapeUntilCounted = async (monitor: ReturnType<typeof createMonitoring>, scrapes: Duration[]): Promise<void> => {
  let metrics = "";
  const scrape = async (): Promise<void> => {
    const response = await monitor(new Request("http://localhost/metrics"));
    metrics = await response.text();
    if (!response.ok) throw new Error(`A scrape failed with status ${response.status}: ${metrics}`);
  };
  for (;;) {
    scrapes.push(await durationOf(scrape));
    if (/^concordat_conflicts[ {]/m.test(metrics)) return;
    await sleep(SCRAPE_INTERVAL_MS);
  }
};

const restore = async (db: Hub, file: string): Promise<void> => {
  await db.restore({ backup: createReadStream(file), discardLocalChanges: true });
};

/** Writes an order at intervals until `work` has ended, and returns the duration of each write. */
const writeDuring = async (db: Hub, work: Promise<unknown>): Promise<Duration[]> => {
  const writes: Duration[] = [];
  const ended = work.then(() => true);
  do writes.push(await durationOf(() => db.kinds.order.create({ area: "shop-0", status: "open", cents: 1 })));
  while (!(await Promise.race([ended, sleep(WRITE_INTERVAL_MS, false)])));
  return writes;
};

const durationOf = async (work: () => Promise<unknown>): Promise<Duration> => {
  const [startMs, usedMs] = [performance.now(), processorMs()];
  await work();
  return { elapsedMs: performance.now() - startMs, processorMs: processorMs() - usedMs };
};

const longest = (durations: readonly Duration[]): Duration => ({
  elapsedMs: Math.max(...durations.map(({ elapsedMs }) => elapsedMs)),
  processorMs: Math.max(...durations.map((duration) => duration.processorMs)),
});

const formatDuration = (duration: Duration): string =>
  `${(duration.elapsedMs / 1_000).toFixed(2)} (${(duration.processorMs / 1_000).toFixed(2)})`;
