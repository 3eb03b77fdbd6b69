import { join } from "node:path";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import { pathToFileURL } from "node:url";

export type Statement = readonly [text: string, values: readonly (number | string)[]];

type Row = Readonly<Record<string, unknown>>;

/** A database with the shop's tables and indexes, whose transactions are durable. */
export interface SqlDatabase {
  transact(statements: readonly Statement[]): unknown;
  select(statement: Statement): Promise<Row[]> | Row[];
  close(): unknown;
}

const TABLES = `
  create table if not exists products (id text primary key, area text, sku text not null unique, title text not null,
    category text, cents int not null, stock int);
  create table if not exists orders (id text primary key, area text, number int, placedAt text not null, cents int,
    unique (number, area));
  create table if not exists lines (id text primary key, area text,
    orderId text not null references orders on delete cascade, product text not null references products, quantity int)`;

const INDEXES: Readonly<Record<"lines" | "orders" | "products", Record<string, string[]>>> = {
  products: { area: ["area"], price: ["category", "cents"] },
  orders: { area: ["area"], time: ["placedAt"] },
  lines: { area: ["area"], order: ["orderId"], product: ["product"] },
};

/** Uses the SQLite of Node.js, because better-sqlite3 takes minutes to compile. */
export const openSqlite = (directory: string): SqlDatabase => {
  const database = new DatabaseSync(join(directory, "shop.db"));
  database.exec(`pragma journal_mode = wal; pragma synchronous = full; pragma foreign_keys = on; ${TABLES}`);
  for (const [table, indexes] of Object.entries(INDEXES))
    for (const [name, columns] of Object.entries(indexes))
      database.exec(`create index if not exists ${table}_${name} on ${table} (${columns.join()})`);
  const statements = new Map<string, StatementSync>();
  const prepared = (text: string): StatementSync =>
    statements.get(text) ?? (statements.set(text, database.prepare(text)).get(text) as StatementSync);
  return {
    transact: (all) => {
      prepared("begin").run();
      for (const [text, values] of all) prepared(text).run(...values);
      prepared("commit").run();
    },
    select: ([text, values]) => prepared(text).all(...values),
    close: () => database.close(),
  };
};

/** The parts of PowerSync's Node.js SDK that the benchmark uses. */
interface PowerSyncSdk {
  readonly column: Readonly<Record<"integer" | "text", unknown>>;
  readonly Table: new (columns: object, options: { indexes: Record<string, string[]> }) => unknown;
  readonly Schema: new (tables: object) => unknown;
  readonly PowerSyncDatabase: new (
    options: object,
  ) => {
    init(): Promise<void>;
    writeTransaction(callback: (transaction: PowerSyncConnection) => Promise<void>): Promise<void>;
    getAll(...statement: Statement): Promise<Row[]>;
    close(): Promise<void>;
  };
}

interface PowerSyncConnection {
  execute(text: string, values?: Statement[1]): Promise<unknown>;
}

/**
 * Opens PowerSync, which is installed in `folder`, without a server. A write therefore only queues its upload.
 * PowerSync checks neither unique values nor references, and its stock is last-writer-wins.
 */
export const openPowerSync = async (directory: string, folder: string): Promise<SqlDatabase> => {
  const sdk: PowerSyncSdk = await import(pathToFileURL(join(folder, "node_modules/@powersync/node/lib/index.js")).href);
  const { integer, text } = sdk.column;
  const schema = new sdk.Schema({
    products: new sdk.Table(
      { area: text, sku: text, title: text, category: text, cents: integer, stock: integer },
      { indexes: { ...INDEXES.products, sku: ["sku"] } },
    ),
    orders: new sdk.Table(
      { area: text, number: integer, placedAt: text, cents: integer },
      { indexes: { ...INDEXES.orders, number: ["number", "area"] } },
    ),
    lines: new sdk.Table({ area: text, orderId: text, product: text, quantity: integer }, { indexes: INDEXES.lines }),
  });
  const database = new sdk.PowerSyncDatabase({
    schema,
    database: {
      dbFilename: "shop.db",
      dbLocation: directory,
      implementation: { type: "node:sqlite" },
      readWorkerCount: 1,
      initializeConnection: (connection: PowerSyncConnection) => connection.execute("pragma synchronous = full"),
    },
  });
  await database.init();
  return {
    transact: (statements) =>
      database.writeTransaction(async (transaction) => {
        for (const statement of statements) await transaction.execute(...statement);
      }),
    select: (statement) => database.getAll(...statement),
    close: () => database.close(),
  };
};
