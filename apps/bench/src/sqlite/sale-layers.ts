import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { systemClock, systemRandom } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { Nodes, pullAll, refresh } from "../counts/nodes.js";
import { sampleUuid } from "../sample/sample-entries.js";
import { fillShop, openRoute, PRODUCTS_OF_SITE, productsOfSale, SHOP_KINDS, writeSale } from "../sample/sample-shop.js";
import { ScriptedTill } from "../sample/scripted-till.js";
import { untilIdle } from "../subject/processor-time.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { installedSqlite } from "./installed-packages.js";
import { cpuMs } from "./measure-orders.js";
import { openSqlite, type Sqlite } from "./orders.js";

/* Measures the same sale at one layer. Each layer needs its own process, so that no layer warms up another. */

/** Makes the sales with these numbers, and returns their CPU time in milliseconds. */
type Layer = (numbers: readonly number[]) => Promise<number>;

const TABLES = `
  pragma journal_mode = wal; pragma synchronous = full; pragma foreign_keys = on;
  create table products (id text primary key, title text not null, stock int);
  create table orders (id text primary key, area text, number int, placedAt text not null, cents int,
    unique (number, area));
  create table lines (id text primary key, area text, orderId text not null references orders on delete cascade,
    product text not null references products, quantity int);
  create index ordersByArea on orders (area); create index ordersByTime on orders (placedAt);
  create index linesByArea on lines (area); create index linesByOrder on lines (orderId);
  create index linesByProduct on lines (product)`;

/** Uses the SQLite of Node.js if there is one, because better-sqlite3 takes minutes to compile. */
const openDatabase = (directory: string): Pick<Sqlite, "exec" | "prepare"> => {
  const builtIn = process.getBuiltinModule("node:sqlite" as string) as
    | { DatabaseSync: new (file: string) => Sqlite }
    | undefined;
  return builtIn ? new builtIn.DatabaseSync(join(directory, "shop.db")) : openSqlite(installedSqlite(), directory);
};

const inSqlite = async (): Promise<Layer> => {
  const database = openDatabase(temporaryDirectory("sale"));
  database.exec(TABLES);
  const addProduct = database.prepare("insert into products values (?, 'Loose leaf tea', 1000)");
  const addOrder = database.prepare("insert into orders values (?, 'north', ?, ?, 960)");
  const addLine = database.prepare("insert into lines values (?, 'north', ?, ?, 1)");
  const decrement = database.prepare("update products set stock = stock - 1 where id = ?");
  const [begin, commit] = [database.prepare("begin"), database.prepare("commit")];
  for (let at = 0; at < PRODUCTS_OF_SITE; at += 1) addProduct.run(sampleUuid(at));
  const sell = (number: number): void => {
    const order = randomUUID();
    begin.run();
    addOrder.run(order, number, new Date(number * 1_000).toISOString());
    for (const product of productsOfSale(number)) {
      addLine.run(randomUUID(), order, product);
      decrement.run(product);
    }
    commit.run();
  };
  return (numbers) =>
    cpuMs(() => {
      numbers.forEach(sell);
      database.exec("pragma wal_checkpoint(restart)");
    });
};

const nodes = new Nodes({ clock: systemClock, random: systemRandom }, lmdbStorage);

const openShop = async () => {
  const node = await nodes.open(SHOP_KINDS, { area: "area" });
  await fillShop(node.db, PRODUCTS_OF_SITE);
  return node;
};

/** Returns the CPU time of `work` and of its checkpoint, which starts as soon as the writes pause. */
const cpuMsWithCheckpoint = async (work: () => Promise<unknown>): Promise<number> => {
  await untilIdle();
  return cpuMs(() => work().then(untilIdle));
};

const inTransactions = async (salesPerTransaction: number): Promise<Layer> => {
  const { db } = await openShop();
  return (numbers) =>
    cpuMsWithCheckpoint(async () => {
      for (let at = 0; at < numbers.length; at += salesPerTransaction)
        await db.transact(async (transaction) => {
          for (const number of numbers.slice(at, at + salesPerTransaction)) await writeSale(transaction, number);
        });
    });
};

const throughRoute = async (salesPerRequest: number): Promise<Layer> => {
  const till = new ScriptedTill();
  const route = openRoute((await openShop()).db);
  await till.send(route, 0);
  return async ({ length }) => {
    await till.queue(length);
    return cpuMsWithCheckpoint(async () => {
      for (let sent = 0; sent < length; sent += salesPerRequest) await till.send(route, salesPerRequest);
    });
  };
};

const inPulls = async (): Promise<Layer> => {
  const [supplier, consumer] = [await openShop(), await nodes.open(SHOP_KINDS, { area: "area" })];
  await refresh(consumer, supplier);
  return async (numbers) => {
    await Promise.all(numbers.map((number) => supplier.db.transact((transaction) => writeSale(transaction, number))));
    return cpuMsWithCheckpoint(() => pullAll(consumer, supplier, ENTRIES_PER_SALE * numbers.length + PRODUCTS_OF_SITE));
  };
};

/** An order and its three lines. */
const ENTRIES_PER_SALE = 4;

const LAYERS = {
  sqlite: inSqlite,
  transact: () => inTransactions(1),
  batch: () => inTransactions(25),
  route: () => throughRoute(1),
  backlog: () => throughRoute(100),
  pull: inPulls,
};

export type LayerName = keyof typeof LAYERS;

let layer: Layer;

export const open = async (name: LayerName): Promise<void> => {
  layer = await LAYERS[name]();
};

/** Makes `count` sales after the sale with the number `last`, and returns the milliseconds of CPU time per sale. */
export const measure = async (last: number, count: number): Promise<number> =>
  (await layer(Array.from({ length: count }, (_, at) => last + 1 + at))) / count;
