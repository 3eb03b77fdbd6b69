import { setTimeout as sleep } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { sized } from "../sized.js";
import { bytesIn } from "../subject/directory-size.js";
import { KEEP_DAYS, TradingChain } from "./trading-chain.js";

type Print = (line: string) => void;

const SALE_INTERVAL_MS = sized(10, 1_000);

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

const heapBytes = (): number => {
  collectGarbage();
  return process.memoryUsage().heapUsed;
};

const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;

/** Lets two sites trade for `days`, and prints the size of the files and of the heap every 30 days. */
export const measureSteadySize = async (days: number, dailyOrders: number, print: Print): Promise<void> => {
  const chain = new TradingChain();
  await chain.start(2);
  const nodes = [chain.hub, ...chain.sites];
  print("| Day | Live orders | Hub | First site | Second site | Heap | Archive, per order |");
  print("| ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
  const siteOrders = Math.ceil(dailyOrders / 2);
  for (let day = 1; day <= days; day += 1) {
    await chain.skipDays(1);
    for (const site of chain.sites) await chain.sell(site, siteOrders);
    await chain.hub.db.runRetention();
    await chain.sync();
    for (const { db } of nodes) await db.purge();
    if (day % 30 !== 0) continue;
    const live = await chain.hub.db.kinds.order.count();
    const archived = 2 * siteOrders * day - live;
    const sizes = [...nodes.map(({ directory }) => bytesIn(directory)), heapBytes()].map(mebibytes);
    const each = archived === 0 ? "" : `${Math.round(bytesIn(chain.archive) / archived)} bytes`;
    print(`| ${[day, live, ...sizes, each].join(" | ")} |`);
  }
  await chain.close();
};

/** Measures the latency of sales before, during and after a pass over `orders`, and the heap during a second pass. */
export const measurePass = async (orders: number, print: Print): Promise<void> => {
  const chain = new TradingChain();
  await chain.start(0);
  for (const days of [KEEP_DAYS / 2, 0]) {
    for (let sold = 0; sold < orders; sold += 500) await chain.sell(chain.hub, 500);
    await chain.skipDays(days);
  }
  const nextPass = async (): Promise<unknown> => {
    await chain.skipDays(KEEP_DAYS / 2 + 1);
    return chain.hub.db.runRetention();
  };
  print(`Sales before a pass: ${await latenciesDuring(chain, sleep(sized(10_000, 50)))}`);
  print(`Sales during a pass: ${await latenciesDuring(chain, nextPass())}`);
  print(`Sales after a pass: ${await latenciesDuring(chain, sleep(sized(10_000, 50)))}`);
  const heaps = [heapBytes()];
  const sampling = setInterval(() => heaps.push(heapBytes()), 3_000);
  await nextPass().finally(() => clearInterval(sampling));
  print(`Heap during a pass: ${heaps.map(mebibytes).join(", ")}`);
  await chain.close();
};

/** Measures each sale from the time when it was scheduled, so that a blocked event loop counts too. */
const latenciesDuring = async (chain: TradingChain, work: Promise<unknown>): Promise<string> => {
  const sales: Promise<number>[] = [];
  const startMs = performance.now();
  const selling = setInterval(() => {
    while (startMs + sales.length * SALE_INTERVAL_MS <= performance.now()) {
      const dueMs = startMs + sales.length * SALE_INTERVAL_MS;
      sales.push(chain.sell(chain.hub, 1).then(() => performance.now() - dueMs));
    }
  }, 1);
  await work.finally(() => clearInterval(selling));
  const sorted = (await Promise.all(sales)).sort((left, right) => left - right);
  const [median, p99] = [0.5, 0.99].map((share) => sorted[Math.floor(share * sorted.length)]?.toFixed(1));
  return `median ${median} ms, p99 ${p99} ms, in ${Math.round((performance.now() - startMs) / 1_000)} s`;
};
