import { setTimeout as wait } from "node:timers/promises";
import { type ReplicaMembers, serve } from "@concordat/cluster";
import type { Uuid } from "@concordat/crdt";
import { openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { SHOP_KINDS, type Shop, writeSale } from "../sample/sample-shop.js";

/*
 * The sites of the fleet benchmark. Up to a few hundred sites share one process. They keep their data in memory, but
 * each has its own keys and connections.
 */

const PATIENCE = { timeoutMs: 900_000 };

const shops = new Map<string, Replica>();
const memberships = new Map<string, ReplicaMembers>();
/** For each retail shop, a function that makes one sale, and resolves when the hub has it. */
const tills: (() => Promise<void>)[] = [];

/** Starts a shop. If no token is given, the shop's directory must have been prepared by `enrolSites`. */
export const startShop = async (name: string, directory: string, token?: string): Promise<void> =>
  connectShop(await openReplica({ storage: memoryStorage() }), name, directory, token);

/** Starts a prepared shop with declared kinds and three products, for `trade`. */
export const startRetailShop = async (name: string, directory: string): Promise<void> => {
  const shop: Shop = await openReplica({ storage: memoryStorage(), kinds: SHOP_KINDS });
  await connectShop(shop, name, directory);
  const products = await Promise.all(
    ["Tea", "Coffee", "Cake"].map((title) => shop.kinds.product.create({ sku: `${name} ${title}`, title, cents: 320 })),
  );
  let number = 0;
  tills.push(async () => {
    await shop.transact((transaction) => {
      number += 1;
      return writeSale(transaction, number, name, products);
    });
    const { kind } = await shop.waitUntilSent(PATIENCE);
    if (kind !== "sent") throw new Error(`A sale of ${name} has not reached the hub.`);
  });
};

/**
 * Lets the retail shops sell in turn. Returns each sale's delay in milliseconds, from its scheduled time until the hub
 * has acknowledged it.
 */
export const trade = (salesPerShopAndSecond: number, durationMs: number): Promise<number[]> => {
  const intervalMs = 1_000 / (salesPerShopAndSecond * tills.length);
  const startedAtMs = performance.now();
  return Promise.all(
    Array.from({ length: Math.round(durationMs / intervalMs) }, async (_, at) => {
      await wait(at * intervalMs);
      await tills[at % tills.length]?.();
      return performance.now() - startedAtMs - at * intervalMs;
    }),
  );
};

const connectShop = async (replica: Replica, name: string, directory: string, token?: string): Promise<void> => {
  shops.set(name, replica);
  const { members } = await serve(replica, { directory });
  memberships.set(name, members);
  if (token !== undefined) await members.join(token);
  await until(replica, `${name} has no copy.`, async () => replica.status().site !== undefined);
};

/** Creates an order in each of the named shops, and resolves when all the orders have reached the hub. */
export const sell = async (names: readonly string[]): Promise<void> => {
  await Promise.all(
    names.map(async (name) => {
      const replica = shops.get(name) as Replica;
      await replica.create({ product: "Tea", quantity: 1 });
      const { kind } = await replica.waitUntilSent(PATIENCE);
      if (kind !== "sent") throw new Error(`The order of ${name} has not reached the hub.`);
    }),
  );
};

export const waitFor = async (name: string, token: string): Promise<void> => {
  const { kind } = await (shops.get(name) as Replica).waitFor(token, PATIENCE);
  if (kind !== "seen") throw new Error(`${name} has not caught up with the hub.`);
};

/**
 * Resolves when the price is visible in every shop. This function polls, because `waitFor` would wake the idle shops.
 */
export const showPrice = async (product: Uuid, price: number): Promise<void> => {
  for (const [name, replica] of shops)
    await until(
      replica,
      `The new price has not reached ${name}.`,
      async () => (await replica.get(product))?.attributes.price === price,
    );
};

/** Resolves when every shop knows the member at `origin`. A shop links to that member only after its hub has failed. */
export const learnOf = async (origin: string): Promise<void> => {
  for (const [name, replica] of shops)
    await until(replica, `${name} does not know ${origin}.`, async () =>
      (memberships.get(name) as ReplicaMembers).list().some((member) => member.origin === origin),
    );
};

/** Shortens the shops' wait for their stopped hub, and resolves when all of them have a copy from `origin`. */
export const switchTo = async (origin: string): Promise<void> => {
  for (const replica of shops.values()) replica.adjust({ switchAfterMs: 5_000 });
  for (const [name, replica] of shops)
    await until(
      replica,
      `${name} has not switched to ${origin}.`,
      async () => replica.status().site?.follows === origin,
    );
};

const until = async (replica: Replica, problem: string, isSo: () => Promise<boolean>): Promise<void> => {
  const deadline = Date.now() + PATIENCE.timeoutMs;
  while (!(await isSo())) {
    if (Date.now() > deadline) throw new Error(`${problem} ${JSON.stringify(replica.status().partners)}`);
    await wait(20);
  }
};
