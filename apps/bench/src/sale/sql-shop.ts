import { randomUUID } from "node:crypto";
import { sampleUuid } from "../sample/sample-entries.js";
import { productsOfSale } from "../sample/sample-shop.js";
import { setWork } from "../turns/current-work.js";
import { expectResult, numbered, type Work } from "../turns/work.js";
import { categoryOf, EARLIER_AREA, EARLIER_SALES, PAGE_SIZE, PRODUCTS, productAt, scattered } from "./shop-data.js";
import { openPowerSync, openSqlite, type SqlDatabase, type Statement } from "./sql-databases.js";

/* The shop with the plain schema in a SQL database. */

export { prepare, run, settle } from "../turns/current-work.js";

const ADD_PRODUCT = `insert into products (id, area, sku, title, category, cents, stock)
  values (?, 'north', ?, ?, ?, ?, 1000)`;
const ADD_ORDER = "insert into orders (id, area, number, placedAt, cents) values (?, ?, ?, ?, 960)";
const ADD_LINE = "insert into lines (id, area, orderId, product, quantity) values (?, ?, ?, ?, 1)";
const DECREMENT = "update products set stock = stock - 1 where id = ?";
const LOOKUP = "select * from products where sku = ?";
const PAGE = `select * from products where category = ? and cents > ? order by cents limit ${PAGE_SIZE}`;

const statementsOfSale = (number: number, area: string): Statement[] => {
  const order = randomUUID();
  return [
    [ADD_ORDER, [order, area, number, new Date(number * 1_000).toISOString()]],
    ...productsOfSale(Math.abs(number)).flatMap((product): Statement[] => [
      [ADD_LINE, [randomUUID(), area, order, product]],
      [DECREMENT, [product]],
    ]),
  ];
};

const WORKS = {
  sale: (database) => numbered((number) => database.transact(statementsOfSale(number, "north"))),
  lookup: (database) =>
    numbered(async (number) => {
      const rows = await database.select([LOOKUP, [`sku-${scattered(number)}`]]);
      expectResult(rows.length === 1, "lookup");
    }),
  page: (database) => {
    const cursors = new Map<string, number>();
    return numbered(async (number) => {
      const category = categoryOf(number);
      const rows = await database.select([PAGE, [category, cursors.get(category) ?? 0]]);
      const last = Number(rows.at(-1)?.cents);
      // A category has every tenth price, so its last page ends among the ten highest prices.
      cursors.set(category, last >= 100 + PRODUCTS - 10 ? 0 : last);
      expectResult(rows.length === PAGE_SIZE, "page");
    });
  },
} satisfies Record<string, (database: SqlDatabase) => Work>;

export type SqlWorkName = keyof typeof WORKS;

/** @param powerSync the folder in which PowerSync is installed, or `undefined` for plain SQLite. */
const openDatabase = async (directory: string, powerSync: string | undefined): Promise<SqlDatabase> =>
  powerSync === undefined ? openSqlite(directory) : openPowerSync(directory, powerSync);

/** Creates a database with the products and the earlier sales. */
export const fill = async (directory: string, powerSync: string | undefined): Promise<void> => {
  const database = await openDatabase(directory, powerSync);
  const product = (_: unknown, at: number): Statement => [
    ADD_PRODUCT,
    [sampleUuid(at), ...Object.values(productAt(at))],
  ];
  await database.transact([
    ...Array.from({ length: PRODUCTS }, product),
    ...Array.from({ length: EARLIER_SALES }, (_, at) => statementsOfSale(-1 - at, EARLIER_AREA)).flat(),
  ]);
  await database.close();
};

/** Opens the database that another process has filled. */
export const open = async (name: SqlWorkName, directory: string, powerSync: string | undefined): Promise<void> =>
  setWork(WORKS[name](await openDatabase(directory, powerSync)));
