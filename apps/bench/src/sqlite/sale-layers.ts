import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { systemClock, systemRandom } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { Nodes, pullAll, refresh } from "../counts/nodes.js";
import { sampleUuid } from "../sample/sample-entries.js";
import { fillShop, openRoute, PRODUCTS_OF_SITE, productsOfSale, SHOP_KINDS, writeSale } from "../sample/sample-shop.js";
import { ScriptedTill } from "../sample/scripted-till.js";
import { untilIdle } from "../subject/processor-time.js";
import { cpuMs } from "./measure-orders.js";
import type { Sqlite } from "./orders.js";

/* Measures the same sale at one layer. Each layer needs its own process, so that no layer warms up another. */

/** Makes the sales with these numbers, and returns their CPU time in milliseconds. */
type Layer = (numbers: readonly number[]) => Promise<number>;

/**
 * Every database starts with this many sales. In an empty database, a sale's rows share a few pages, so the first round
 * would write far fewer pages than the later rounds.
 */
const EARLIER_SALES = 2_000;
/** The till does not read this area, so it does not download the earlier sales. */
const EARLIER_AREA = "south";

const SETTINGS = "pragma journal_mode = wal; pragma synchronous = full; pragma foreign_keys = on";
const TABLES = `
  create table products (id text primary key, title text not null, stock int);
  create table orders (id text primary key, area text, number int, placedAt text not null, cents int,
    unique (number, area));
  create table lines (id text primary key, area text, orderId text not null references orders on delete cascade,
    product text not null references products, quantity int);
  create index ordersByArea on orders (area); create index ordersByTime on orders (placedAt);
  create index linesByArea on lines (area); create index linesByOrder on lines (orderId);
  create index linesByProduct on lines (product)`;

/** Uses the SQLite of Node.js, because better-sqlite3 takes minutes to compile. */
const openDatabase = (directory: string): Pick<Sqlite, "exec" | "prepare"> =>
  new DatabaseSync(join(directory, "shop.db")) as unknown as Sqlite;

/** Prepares the statements of a sale, and returns a function that runs them. */
const prepareSale = (database: Pick<Sqlite, "prepare">, area: string): ((number: number) => void) => {
  const addOrder = database.prepare(`insert into orders values (?, '${area}', ?, ?, 960)`);
  const addLine = database.prepare(`insert into lines values (?, '${area}', ?, ?, 1)`);
  const decrement = database.prepare("update products set stock = stock - 1 where id = ?");
  return (number) => {
    const order = randomUUID();
    addOrder.run(order, number, new Date(number * 1_000).toISOString());
    for (const product of productsOfSale(Math.abs(number))) {
      addLine.run(randomUUID(), order, product);
      decrement.run(product);
    }
  };
};

const fillSqlite = (directory: string): void => {
  const database = openDatabase(directory);
  database.exec(`${SETTINGS}; begin; ${TABLES}`);
  const addProduct = database.prepare("insert into products values (?, 'Loose leaf tea', 1000)");
  for (let at = 0; at < PRODUCTS_OF_SITE; at += 1) addProduct.run(sampleUuid(at));
  const sell = prepareSale(database, EARLIER_AREA);
  for (let number = -EARLIER_SALES; number < 0; number += 1) sell(number);
  database.exec("commit; pragma wal_checkpoint(truncate)");
};

const inSqlite = async (directory: string): Promise<Layer> => {
  const database = openDatabase(directory);
  database.exec(SETTINGS);
  const sell = prepareSale(database, "north");
  const [begin, commit] = [database.prepare("begin"), database.prepare("commit")];
  return (numbers) =>
    cpuMsWithCheckpoint(async () => {
      for (const number of numbers) {
        begin.run();
        sell(number);
        commit.run();
      }
      database.exec("pragma wal_checkpoint(restart)");
    });
};

const nodes = new Nodes({ clock: systemClock, random: systemRandom }, lmdbStorage);

const openShop = (directory: string, name = "shop") =>
  nodes.open(SHOP_KINDS, { area: "area", storage: lmdbStorage(join(directory, name)) });

const fillNodes = async (directory: string, hasConsumer: boolean): Promise<void> => {
  const shop = await openShop(directory);
  await fillShop(shop.db, PRODUCTS_OF_SITE);
  for (let first = -EARLIER_SALES; first < 0; first += 100)
    await shop.db.transact(async (transaction) => {
      for (let number = first; number < first + 100; number += 1)
        await writeSale(transaction, number, EARLIER_AREA, productsOfSale(-number));
    });
  if (hasConsumer) await refresh(await openShop(directory, "consumer"), shop);
  await nodes.close();
};

/** Returns the CPU time of `work` and of its checkpoint, which a node starts as soon as the writes pause. */
const cpuMsWithCheckpoint = async (work: () => Promise<unknown>): Promise<number> => {
  await untilIdle();
  return cpuMs(() => work().then(untilIdle));
};

const inTransactions = async (directory: string, salesPerTransaction: number): Promise<Layer> => {
  const { db } = await openShop(directory);
  return (numbers) =>
    cpuMsWithCheckpoint(async () => {
      for (let at = 0; at < numbers.length; at += salesPerTransaction)
        await db.transact(async (transaction) => {
          for (const number of numbers.slice(at, at + salesPerTransaction)) await writeSale(transaction, number);
        });
    });
};

const throughRoute = async (directory: string, salesPerRequest: number): Promise<Layer> => {
  const till = new ScriptedTill();
  const route = openRoute((await openShop(directory)).db);
  await till.send(route, 0);
  return async ({ length }) => {
    await till.queue(length);
    return cpuMsWithCheckpoint(async () => {
      for (let sent = 0; sent < length; sent += salesPerRequest) await till.send(route, salesPerRequest);
    });
  };
};

const inPulls = async (directory: string): Promise<Layer> => {
  const [supplier, consumer] = [await openShop(directory), await openShop(directory, "consumer")];
  return async (numbers) => {
    await Promise.all(numbers.map((number) => supplier.db.transact((transaction) => writeSale(transaction, number))));
    return cpuMsWithCheckpoint(() => pullAll(consumer, supplier, ENTRIES_PER_SALE * numbers.length + PRODUCTS_OF_SITE));
  };
};

/** An order and its three lines. */
const ENTRIES_PER_SALE = 4;

const LAYERS = {
  sqlite: inSqlite,
  transact: (directory: string) => inTransactions(directory, 1),
  batch: (directory: string) => inTransactions(directory, 25),
  route: (directory: string) => throughRoute(directory, 1),
  backlog: (directory: string) => throughRoute(directory, 100),
  pull: inPulls,
};

export type LayerName = keyof typeof LAYERS;

let layer: Layer;

/** Creates a layer's databases in `directory`, with the products and the earlier sales. */
export const fill = async (name: LayerName, directory: string): Promise<void> =>
  name === "sqlite" ? fillSqlite(directory) : fillNodes(directory, name === "pull");

/** Opens the databases that another process has filled. */
export const open = async (name: LayerName, directory: string): Promise<void> => {
  layer = await LAYERS[name](directory);
};

/** Makes `count` sales after the sale with the number `last`, and returns the milliseconds of CPU time per sale. */
export const measure = async (last: number, count: number): Promise<number> =>
  (await layer(Array.from({ length: count }, (_, at) => last + 1 + at))) / count;
