import { type Channel, channelPair } from "@concordat/protocol";
import { defineKinds, openReplica, type Replica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { bytesIn } from "../subject/directory-size.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { openSqlite } from "./orders.js";

/** The orders of a retail chain with 200 shops and 30,000 orders a day. One order in 50 is open. */
export interface ChainOrder {
  readonly shop: string;
  readonly number: string;
  /** An index into the products. */
  readonly product: number;
  readonly status: string;
  readonly placedAt: number;
  readonly quantity: number;
  readonly cents: number;
  readonly note: string;
}

/**
 * The reports that are implemented for both databases. Each report returns a number, which must be the same for both.
 */
export interface Chain {
  add(orders: readonly ChainOrder[]): void | Promise<void>;
  /** Updates the query planner's statistics, and returns the size on disk in bytes. */
  settle(): number;
  newestOpen(): number | Promise<number>;
  firstByShopAndTime(): number | Promise<number>;
  newestOfSupplier(): number | Promise<number>;
  sumOfShop(since: number): number | Promise<number>;
  sumByShop(since?: number): number | Promise<number>;
  countByStatus(): number | Promise<number>;
  search(word: string): number | Promise<number>;
}

export interface ReplicatedChain extends Chain {
  /** Returns the size on disk of a new node that has copied the database, in bytes. */
  refreshedBytes(): Promise<number>;
  /** Returns the size on disk of a newly refreshed node after compaction, in bytes. */
  compactedBytes(): Promise<number>;
}

export const DAY_MS = 86_400_000;

const PRODUCTS = 1_000;
const SHOP = "shop-7";
const SUPPLIER = "supplier-7";
const WORDS = "gift wrap deliver after noon ring twice leave with neighbour fragile call first back door".split(" ");

/** Each supplier has ten products. */
const supplierOf = (product: number): string => `supplier-${product % 100}`;

export const placedAtOf = (at: number): number => Date.UTC(2026, 0, 1) + Math.floor((at * DAY_MS) / 30_000);

/** Returns a function that generates the order with a given number. The sequence of orders is the same in every run. */
export const orderMaker = (): ((at: number) => ChainOrder) => {
  let seed = 1;
  const pick = (count: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % count;
  };
  const word = (): string => WORDS[pick(WORDS.length)] as string;
  return (at) => ({
    shop: `shop-${pick(200)}`,
    number: `A-${10_000_000 + at}`,
    product: pick(PRODUCTS),
    status: pick(50) === 0 ? "open" : "paid",
    placedAt: placedAtOf(at),
    quantity: 1 + pick(5),
    cents: 100 + pick(9_000),
    note: `${word()} ${word()} ${at % 20_000 === 7 ? "zeppelin" : word()}`,
  });
};

export const CHAIN_KINDS = defineKinds({
  product: { title: { type: "string" }, supplier: { type: "string", index: true } },
  order: {
    shop: { type: "string", indexWith: ["placedAt", "cents"] },
    number: { type: "string", unique: true },
    product: { reference: "product", indexWith: ["placedAt"] },
    status: { type: "string", index: true, indexWith: ["shop", "placedAt"] },
    placedAt: { type: "date", indexWith: ["shop", "cents"] },
    quantity: { type: "integer" },
    cents: { type: "integer" },
    note: { type: "string" },
  },
});

const TABLE = `
  create table products (id text primary key, title text, supplier text);
  create index bySupplier on products (supplier);
  create table orders (
    id text primary key, shop text, number text unique, product text, status text, placedAt int, quantity int, cents int, note text);
  create index byShop on orders (shop, placedAt, cents);
  create index byProduct on orders (product);
  create index byProductAndTime on orders (product, placedAt);
  create index byStatus on orders (status);
  create index byStatusAndShop on orders (status, shop, placedAt);
  create index byTime on orders (placedAt, shop, cents)`;

const sum = (numbers: Iterable<number>): number => [...numbers].reduce((total, one) => total + one, 0);

/**
 * Refreshes a new node from `source`, calls `prepare` on the new node, and returns that node's size on disk.
 */
const bytesOfCopy = async (
  source: Pick<Replica, "accept">,
  prepare: (copy: Pick<Replica, "compact">) => Promise<unknown>,
): Promise<number> => {
  const directory = temporaryDirectory("chain-copy");
  const copy = await openReplica({ storage: lmdbStorage(directory), kinds: CHAIN_KINDS });
  const connect = async (): Promise<Channel> => {
    const [near, far] = channelPair();
    void source.accept(far);
    return near;
  };
  copy.setPartners([{ origin: "source", type: "pull", automaticRefresh: false, connect }]);
  await copy.refresh({ discardLocalChanges: true });
  copy.setPartners([]);
  await prepare(copy);
  await copy.close();
  return bytesIn(directory);
};

export const chainHere = async (): Promise<ReplicatedChain> => {
  const directory = temporaryDirectory("chain");
  const replica = await openReplica({ storage: lmdbStorage(directory), kinds: CHAIN_KINDS });
  const { order } = replica.kinds;
  const products: Uuid[] = [];
  await replica.transact(async (tx) => {
    for (let at = 0; at < PRODUCTS; at += 1)
      products.push(await tx.kinds.product.create({ title: `Product ${at}`, supplier: supplierOf(at) }));
  });
  const centsOfPage = async (options: Parameters<typeof order.query>[0]): Promise<number> =>
    sum((await order.query(options)).entries.map(({ attributes }) => attributes.cents ?? 0));
  return {
    add: async (orders) => {
      await replica.transact(async (tx) => {
        for (const one of orders)
          await tx.kinds.order.create({ ...one, product: products[one.product], placedAt: new Date(one.placedAt) });
      });
    },
    settle: () => bytesIn(directory),
    refreshedBytes: () => bytesOfCopy(replica, async () => undefined),
    compactedBytes: () => bytesOfCopy(replica, (copy) => copy.compact()),
    newestOpen: () =>
      centsOfPage({ where: { shop: SHOP, status: "open" }, orderBy: "placedAt", reverse: true, limit: 20 }),
    firstByShopAndTime: () => centsOfPage({ orderBy: ["shop", "placedAt"], limit: 20 }),
    newestOfSupplier: () =>
      centsOfPage({
        where: { product: { where: { supplier: SUPPLIER } } },
        orderBy: "placedAt",
        reverse: true,
        limit: 20,
      }),
    sumOfShop: (since) => order.sum("cents", { where: { shop: SHOP, placedAt: { gte: new Date(since) } } }),
    sumByShop: async (since) => {
      const where = since === undefined ? {} : { placedAt: { gte: new Date(since) } };
      return sum((await order.sum("cents", { by: "shop", where })).values());
    },
    countByStatus: async () => sum((await order.countBy("status")).values()),
    search: async (search) => (await order.query({ search })).entries.length,
  };
};

/** @param folder the folder in which better-sqlite3 is installed */
export const chainInSqlite = (folder: string): Chain => {
  const directory = temporaryDirectory("chain-sqlite");
  const database = openSqlite(folder, directory);
  database.exec(TABLE);
  const products = Array.from({ length: PRODUCTS }, () => crypto.randomUUID());
  const insertProduct = database.prepare("insert into products values (?, ?, ?)");
  database.transaction(() => {
    for (const [at, id] of products.entries()) insertProduct.run(id, `Product ${at}`, supplierOf(at));
  })();
  const insert = database.prepare(
    "insert into orders values (@id, @shop, @number, @product, @status, @placedAt, @quantity, @cents, @note)",
  );
  const report = (text: string) => {
    const statement = database.prepare(text);
    return (...values: readonly unknown[]): number =>
      sum(statement.all(...values).map((row) => (row as { readonly figure: number }).figure));
  };
  const newest = report(
    "select *, cents as figure from orders where shop = ? and status = 'open' order by placedAt desc limit 20",
  );
  const ofSupplier = report(
    "select orders.*, cents as figure from orders join products on products.id = product where supplier = ? order by placedAt desc limit 20",
  );
  const ofShop = report("select sum(cents) as figure from orders where shop = ? and placedAt >= ?");
  const byShop = report("select shop, sum(cents) as figure from orders group by shop");
  const byShopSince = report("select shop, sum(cents) as figure from orders where placedAt >= ? group by shop");
  const search = database.prepare(
    "select * from orders where note like @word or number like @word or status like @word or shop like @word",
  );
  return {
    add: (orders) =>
      database.transaction(() => {
        for (const one of orders) insert.run({ ...one, id: crypto.randomUUID(), product: products[one.product] });
      })(),
    settle: () => {
      database.exec("analyze");
      database.pragma("wal_checkpoint(truncate)");
      return bytesIn(directory);
    },
    newestOpen: () => newest(SHOP),
    firstByShopAndTime: report("select *, cents as figure from orders order by shop, placedAt limit 20"),
    newestOfSupplier: () => ofSupplier(SUPPLIER),
    sumOfShop: (since) => ofShop(SHOP, since),
    sumByShop: (since) => (since === undefined ? byShop() : byShopSince(since)),
    countByStatus: report("select status, count(*) as figure from orders group by status"),
    search: (word) => search.all({ word: `%${word}%` }).length,
  };
};
