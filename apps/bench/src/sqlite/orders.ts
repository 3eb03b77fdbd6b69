import { createRequire } from "node:module";
import { join } from "node:path";
import { defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { untilIdle } from "../subject/processor-time.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";

/** Writes that share one transaction. `from` and `to` are the numbers of the calls. */
export interface BulkWrites {
  create(from: number, to: number): void | Promise<void>;
  modify(from: number, to: number): void | Promise<void>;
  /** Completes the work that the writes have left for later, if the database has a write-ahead log. */
  checkpoint?(): unknown;
}

/** The operations on orders that are benchmarked with both Concordat and SQLite. `at` is the number of the call. */
export interface Orders extends BulkWrites {
  /** Changes one order in its own durable transaction. */
  modifyOne(at: number): unknown;
  /** Turns on history for all further writes, if the database supports it. */
  recordHistory(): unknown;
  get(at: number): unknown;
  byNumber(at: number): unknown;
  newestPaid(): unknown;
  all(): unknown;
}

interface Order {
  readonly number: string;
  readonly status: string;
  readonly placedAt: Date;
  readonly total: number;
}

export const orderAt = (at: number): Order => ({
  number: `n${at}`,
  status: at % 3 ? "paid" : "open",
  placedAt: new Date(1_767_225_600_000 + at * 1_000),
  total: at * 1.5,
});

/** Spreads the calls over all entries. */
export const spread = <T>(all: readonly T[], at: number): T => all[(at * 7_919) % all.length] as T;

export const ORDER_KINDS = defineKinds({
  order: {
    number: { type: "string", required: true, unique: true },
    status: { type: "string", index: true },
    quantity: { type: "integer", default: 1 },
    placedAt: { type: "date", required: true, ordered: true },
    total: { type: "number" },
  },
});

export const ordersHere = async (): Promise<Orders> => {
  const replica = await openReplica({ storage: lmdbStorage(temporaryDirectory("kinds")), kinds: ORDER_KINDS });
  const { order } = replica.kinds;
  const uuids: Uuid[] = [];
  return {
    create: async (from, to) => {
      await replica.transact(async (transaction) => {
        for (let at = from; at < to; at += 1) uuids.push(await transaction.kinds.order.create(orderAt(at)));
      });
    },
    modify: async (from, to) => {
      await replica.transact(async (transaction) => {
        for (let at = from; at < to; at += 1) await transaction.kinds.order.modify(spread(uuids, at), { total: at });
      });
    },
    modifyOne: (at) => order.modify(spread(uuids, at), { total: -at - 1 }),
    recordHistory: () => replica.setHistory({ enabled: true }),
    get: (at) => order.get(spread(uuids, at)),
    byNumber: (at) => order.first({ where: { number: `n${(at * 7_919) % uuids.length}` } }),
    newestPaid: () => order.query({ where: { status: "paid" }, orderBy: "placedAt", reverse: true, limit: 20 }),
    all: () => order.query(),
    // A checkpoint starts as soon as the writes pause.
    checkpoint: untilIdle,
  };
};

export interface Sqlite {
  pragma(text: string): unknown;
  exec(text: string): unknown;
  prepare(text: string): {
    run(...values: readonly unknown[]): unknown;
    get(...values: readonly unknown[]): unknown;
    all(...values: readonly unknown[]): readonly unknown[];
  };
  transaction(work: () => void): () => void;
  close(): void;
}

/** Opens the SQLite implementation. `folder` is where better-sqlite3 is installed. */
export const ordersInSqlite = (folder: string): Orders => {
  const database = openSqlite(folder, temporaryDirectory("sqlite"));
  database.exec(
    `create table orders (id text primary key, number text unique not null, status text, quantity int, placedAt text not null, total real);
     create index byStatus on orders (status, placedAt); create index byTime on orders (placedAt)`,
  );
  const insert = database.prepare("insert into orders values (?, ?, ?, 1, ?, ?)");
  const update = database.prepare("update orders set total = ? where id = ?");
  const byId = database.prepare("select * from orders where id = ?");
  const byNumber = database.prepare("select * from orders where number = ?");
  const newest = database.prepare("select * from orders where status = ? order by placedAt desc limit 20");
  const all = database.prepare("select * from orders");
  const ids: string[] = [];
  return {
    create: (from, to) =>
      database.transaction(() => {
        for (let at = from; at < to; at += 1) {
          const { number, status, placedAt, total } = orderAt(at);
          const id = crypto.randomUUID();
          ids.push(id);
          insert.run(id, number, status, placedAt.toISOString(), total);
        }
      })(),
    modify: (from, to) =>
      database.transaction(() => {
        for (let at = from; at < to; at += 1) update.run(at, spread(ids, at));
      })(),
    modifyOne: (at) => update.run(-at - 1, spread(ids, at)),
    recordHistory: () => undefined,
    get: (at) => byId.get(spread(ids, at)),
    byNumber: (at) => byNumber.get(`n${(at * 7_919) % ids.length}`),
    newestPaid: () => newest.all("paid"),
    all: () => all.all(),
    checkpoint: () => database.pragma("wal_checkpoint(RESTART)"),
  };
};

/** Creates a database in `directory`, using the better-sqlite3 that is installed in `folder`. */
export const openSqlite = (folder: string, directory: string): Sqlite => {
  const SqliteDatabase: new (file: string) => Sqlite = createRequire(join(folder, "package.json"))("better-sqlite3");
  const database = new SqliteDatabase(join(directory, "orders.db"));
  database.pragma("journal_mode = WAL");
  // Sync on every commit, as Concordat does.
  database.pragma("synchronous = FULL");
  return database;
};
