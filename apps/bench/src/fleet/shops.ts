import { setTimeout as wait } from "node:timers/promises";
import { type ReplicaMembers, serve } from "@concordat/cluster";
import type { Uuid } from "@concordat/crdt";
import { openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSaleProducts, SHOP_KINDS, type Shop, writeSale } from "../sample/sample-shop.js";

/*
 * The sites of the fleet benchmark. Up to a few hundred sites share one process. They keep their data in memory, but
 * each has its own keys and connections.
 */

const PATIENCE = { timeoutMs: 900_000 };

const shops = new Map<string, Replica>();
const memberships = new Map<string, ReplicaMembers>();
/** The retail shops, each with a function that makes one sale. */
const tills: { readonly shop: Shop; sell(): Promise<unknown> }[] = [];
let sales = 0;

/** The time in which the last sales reach the sockets. */
const SENDING_MS = 50;

/** Starts a shop. If no token is given, the shop's directory must have been prepared by `enrolSites`. */
export const startShop = async (name: string, directory: string, token?: string): Promise<void> =>
  connectShop(await openReplica({ storage: memoryStorage() }), name, directory, token);

/** Starts a prepared shop with declared kinds and three products. */
export const startRetailShop = async (name: string, directory: string): Promise<void> => {
  const shop: Shop = await openReplica({ storage: memoryStorage(), kinds: SHOP_KINDS });
  await connectShop(shop, name, directory);
  const products = await createSaleProducts(shop, name);
  const sell = (): Promise<unknown> =>
    shop.transact((transaction) => {
      sales += 1;
      return writeSale(transaction, sales, name, products);
    });
  tills.push({ shop, sell });
};

/** Makes one sale in every retail shop, without waiting for the hub. */
export const sellEverywhere = async (): Promise<void> => {
  for (const till of tills) await till.sell();
  await wait(SENDING_MS);
};

/** Lets the retail shops take turns, and makes each sale only after the hub has acknowledged the previous sale. */
export const sellInTurn = async (count: number): Promise<void> => {
  for (let done = 0; done < count; done += 1) {
    const till = tills[sales % tills.length] as (typeof tills)[number];
    await till.sell();
    await untilAcknowledged(till.shop);
  }
};

/** Resolves when the hub has acknowledged all writes of the retail shops. */
export const untilSent = async (): Promise<void> => {
  await Promise.all(tills.map(({ shop }) => untilAcknowledged(shop)));
};

const untilAcknowledged = async (shop: Replica): Promise<void> => {
  await shop.waitUntilSent(PATIENCE);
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
      await untilAcknowledged(replica);
    }),
  );
};

export const waitFor = async (name: string, token: string): Promise<void> => {
  await (shops.get(name) as Replica).waitFor(token, PATIENCE);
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
