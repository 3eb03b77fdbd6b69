import { setTimeout } from "node:timers/promises";
import { memoryClientStorage, openClient } from "@concordat/client";
import { type Clock, defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { createSync } from "@concordat/sync";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { cpuMs } from "../sqlite/measure-orders.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";

const kinds = defineKinds({
  product: {
    area: { type: "string", index: true, fixed: true },
    name: { type: "string", ordered: true },
    barcode: { type: "string", index: true },
    cents: { type: "integer" },
  },
});

const GOODS = "apple barley cashew cheddar coffee espresso fennel ginger hazelnut honey jasmine lentil mango".split(
  " ",
);

const SEARCHES = [
  ["A rare word", { search: "saffron" }],
  ["A word in half of the entries", { search: "organic" }],
  ["The same, sorted by name", { search: "organic", orderBy: "name" }],
  ["One letter", { search: "o" }],
  ["Three words", { search: "mango organic 450" }],
  ["A rare word with a typo", { search: "safron", typos: true }],
  ["A common word with a typo", { search: "orgnaic", typos: true }],
] as const;

const PRODUCTS_TOGETHER = sized(2_000, 100);

/** A node stores its indexes at this interval, during which the benchmark makes 50 writes in each second. */
const INTERVAL_MS = 120_000;
const WRITES = sized(6_000, 2);

/** Long enough for a node to store its index, whose cost then belongs to the step before. */
const SETTLING_MS = sized(500, 0);

interface Products {
  query(options: (typeof SEARCHES)[number][1] & { readonly limit: number }): Promise<unknown>;
}

/** Measures the searches of a node and of a device, whose storage is in memory. Returns Markdown. */
export const measureSearchCost = async (entries: number): Promise<string> => {
  const directory = temporaryDirectory("search");
  const { clock, skip } = skippingClock();
  const open = () => openReplica({ storage: lmdbStorage(directory), kinds, clock });
  let db = await open();
  const uuids: Uuid[] = [];
  while (uuids.length < entries)
    await db.transact(async (tx) => {
      for (let left = PRODUCTS_TOGETHER; left > 0; left -= 1)
        uuids.push(await tx.kinds.product.create(productAt(uuids.length)));
    });
  const writeMs = async (round: number): Promise<number> =>
    cpuMs(async () => {
      for (let at = 0; at < WRITES; at += 1)
        await db.kinds.product.modify(uuids[(at * 7_919) % entries] as Uuid, { cents: at + round });
      skip(INTERVAL_MS);
      await setTimeout(SETTLING_MS);
    });
  await writeMs(1);
  const unsearchedMs = await writeMs(2);

  const node = await measureOwner(async () => {
    await db.close();
    db = await open();
    return db.kinds.product;
  });
  await writeMs(3);
  const searchedMs = await writeMs(4);
  const mebibytes = (db.status().searchIndex?.bytes ?? 0) / 2 ** 20;

  const route = createSync(db, { rightsOf: () => ({ user: "ann", reads: ["all"], writes: [], kinds: ["product"] }) });
  const storage = memoryClientStorage();
  const openTab = () =>
    openClient({
      url: "http://localhost/sync",
      user: "ann",
      kinds,
      storage,
      autoSync: false,
      fetch: (url, init) => route(new Request(url, init)),
    });
  let tab = await openTab();
  await tab.sync();
  const device = await measureOwner(async () => {
    await tab.close();
    tab = await openTab();
    return tab.kinds.product;
  });
  await Promise.all([tab.close(), db.close()]);

  const labels = [
    "The first search ever",
    "The first search after a restart, or in a new tab",
    ...SEARCHES.map(([label]) => label),
  ];
  const rows = labels.map((label, at) => [label, ...[node, device].map((times) => `${times[at]?.toFixed(1)} ms`)]);
  const table = markdownTable([`${entries.toLocaleString("en-US")} entries`, "Node", "Device"], rows);
  const ratio = (searchedMs / unsearchedMs).toFixed(2);
  return `${table}\n\nThe node's index takes ${mebibytes.toFixed(1)} MiB. With it, a write costs ${ratio} times as much.`;
};

const productAt = (at: number) => {
  const quality = at % 70_001 === 3 ? "saffron" : at % 2 ? "organic" : "classic";
  const name = `${GOODS[at % GOODS.length]} ${quality} ${(at * 7_919) % 1_000_003} ${50 * (1 + (at % 19))} g`;
  return { area: "all", name, barcode: String(4_000_000_000_000 + at * 13), cents: at % 2_000 };
};

/** Returns the times of the first search ever, of the first search after reopening, and of each warm search. */
const measureOwner = async (reopen: () => Promise<Products>): Promise<number[]> => {
  let products = await reopen();
  const searchMs = (options: (typeof SEARCHES)[number][1]) => cpuMs(() => products.query({ ...options, limit: 20 }));
  const times = [await searchMs(SEARCHES[0][1])];
  await setTimeout(SETTLING_MS);
  const reopened: number[] = [];
  while (reopened.length < 3) {
    products = await reopen();
    reopened.push(await searchMs(SEARCHES[0][1]));
  }
  times.push(median(reopened));
  for (const [, options] of SEARCHES) {
    const own: number[] = [];
    while (own.length < 9) own.push(await searchMs(options));
    times.push(median(own));
  }
  return times;
};

/** Returns a real clock that can skip ahead, so that the benchmark need not wait for a background job. */
const skippingClock = (): { readonly clock: Clock; skip(ms: number): void } => {
  let skippedMs = 0;
  const sleepers = new Set<{ readonly untilMs: number; wake(): void }>();
  const monotonicMs = (): number => performance.now() + skippedMs;
  const sleep: Clock["sleep"] = (ms, signal, isIdle) =>
    new Promise((resolve) => {
      const wake = (): void => {
        sleepers.delete(sleeper);
        resolve();
      };
      const sleeper = { untilMs: monotonicMs() + ms, wake };
      sleepers.add(sleeper);
      setTimeout(Math.min(ms, 2 ** 31 - 1), undefined, { ref: !isIdle, ...(signal && { signal }) }).then(wake, wake);
    });
  const skip = (ms: number): void => {
    skippedMs += ms;
    for (const { untilMs, wake } of sleepers) if (untilMs <= monotonicMs()) wake();
  };
  return { clock: { wallMicros: () => 1_000 * Date.now(), monotonicMs, sleep }, skip };
};
