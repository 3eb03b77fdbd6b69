import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { type ReplicaMembers, serve } from "@concordat/cluster";
import type { Uuid } from "@concordat/crdt";
import { countAreas, defineKinds, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { processorMs } from "../subject/processor-time.js";
import { countedStorage } from "./counted-storage.js";

/* A hub that stores the orders of 1,000 shops, and counts the rows that it reads. It runs in its own process. */

const AREAS = 1_000;
const PRODUCTS = 1_000;
const ORDERS_PER_COMMIT = 10_000;
const FIRST_ORDER_MS = Date.UTC(2025, 0, 1);
/** 1,000 shops with 150 orders a day each. */
const ORDER_INTERVAL_MS = 576;

const kinds = defineKinds({
  product: { area: { type: "string" }, title: { type: "string" }, price: { type: "integer" } },
  order: {
    area: { type: "string", fixed: false },
    number: { type: "string" },
    product: { reference: "product" },
    placedAt: { type: "date", ordered: true },
    quantity: { type: "integer" },
    cents: { type: "integer" },
    note: { type: "string" },
  },
});

let rows = 0;
let heapBytesMax = 0;
let replica: Awaited<ReturnType<typeof openHub>>;
let members: ReplicaMembers;
let latestOrders: Uuid[] = [];

const openHub = (directory: string) => {
  const storage = countedStorage(lmdbStorage(directory), (count) => {
    rows += count;
  });
  return openReplica({ storage, kinds, area: "area" });
};

const observeHeap = (): void => {
  heapBytesMax = Math.max(heapBytesMax, process.memoryUsage().heapUsed);
};
setInterval(observeHeap, 100);

export const open = async (directory: string, origin: string): Promise<void> => {
  replica = await openHub(directory);
  ({ members } = await serve(replica, { directory, origin }));
};

export const close = (): Promise<void> => replica.close();

/** Creates the cluster and the shared catalogue, and returns the UUID of one product. */
export const seed = async (): Promise<Uuid> => {
  await members.invite();
  await replica.transact(async (transaction) => {
    for (let at = 1; at < PRODUCTS; at += 1)
      await transaction.kinds.product.create({ area: "all", title: `Product ${at}`, price: at });
  });
  return replica.kinds.product.create({ area: "all", title: "Tea", price: 0 });
};

/**
 * Adds orders in the areas from `shop-${firstShop}` on. The UUIDs cover the whole range, as random UUIDs do, but are
 * written in ascending order. That is much faster, because the store appends them.
 */
export const addOrders = async (count: number, firstShop: number): Promise<void> => {
  const products = (await replica.kinds.product.query()).entries.map(({ uuid }) => uuid);
  const stored = replica.status().totals.liveEntries;
  for (let start = 0; start < count; start += ORDERS_PER_COMMIT)
    await replica.transact(async (transaction) => {
      latestOrders = [];
      for (let at = start; at < Math.min(count, start + ORDERS_PER_COMMIT); at += 1) {
        const prefix = Math.floor((at / count) * 2 ** 32)
          .toString(16)
          .padStart(8, "0");
        const order = {
          area: `shop-${firstShop + (at % (AREAS - firstShop))}`,
          number: `A-${stored + at}`,
          product: products[at % 997] as Uuid,
          placedAt: new Date(FIRST_ORDER_MS + (stored + at) * ORDER_INTERVAL_MS),
          quantity: 1 + (at % 5),
          cents: 100 + (at % 9_000),
          note: "Deliver after noon",
        };
        latestOrders.push(
          await transaction.kinds.order.create(order, { uuid: `${prefix}${randomUUID().slice(8)}` as Uuid }),
        );
      }
    });
};

export const countOrders = (): number => replica.status().totals.liveEntries - PRODUCTS;

/** Moves some of the latest orders to an area that no site reads. */
export const moveOrders = async (count: number): Promise<void> => {
  await replica.transact(async (transaction) => {
    for (const uuid of latestOrders.slice(0, count)) await transaction.modify(uuid, { area: "archive" });
  });
};

export const setPrice = async (product: Uuid, price: number): Promise<void> =>
  void (await replica.modify(product, { price }));

/** Invites the named site, or a full node. */
export const invite = (name?: string): Promise<string> =>
  members.invite(name === undefined ? {} : { name, reads: ["all", name], writes: [name] });

export const join = async (token: string): Promise<void> => void (await members.join(token));

export const listAreas = async (): Promise<void> => void (await countAreas(replica));

export const listConflicts = async (): Promise<void> => void (await replica.conflicts());

/** Reads a whole backup, and discards it. */
export const backUp = async (): Promise<void> => {
  for await (const _ of replica.backup());
};

/** Resolves when the hub has read nothing for a second, which means that its background work has ended. */
export const rest = async (): Promise<void> => {
  for (let before = -1; before !== rows; await wait(1_000)) before = rows;
};

/** Returns the totals since the process started, and the largest heap since the previous call. */
export const sample = (): { rows: number; processorMs: number; heapBytes: number } => {
  observeHeap();
  const heapBytes = heapBytesMax;
  heapBytesMax = 0;
  return { rows, processorMs: processorMs(), heapBytes };
};
