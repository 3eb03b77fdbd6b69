import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { type PostgresServer, startPostgres } from "@concordat/storage-postgres/testing";
import pg from "pg";
import { onTestFinished } from "vitest";
import { POSTGRES_BRIDGE_SQL, type PostgresBridgeOptions } from "../../src/index.js";

type BridgePool = PostgresBridgeOptions["pool"];

interface Result {
  readonly rows: Record<string, unknown>[];
  readonly rowCount: number | null;
}

export interface Pool extends BridgePool {
  query(text: string, values?: readonly unknown[]): Promise<Result>;
  end(): Promise<void>;
}

/** The pools of the tables' owner, the existing application, the bridge and the superuser. */
export type OrderDatabase = Readonly<Record<"owner" | "office" | "bridge" | "concordat", Pool>>;

/** The mapping between the example's kinds and `order-database.sql`. */
export const MAPPING: Omit<PostgresBridgeOptions, "pool"> = {
  published: ["product", "delivery"],
  tables: {
    order: { name: "sales.orders", toColumns: ({ area, placedAt }) => ({ shop: area, PlacedAt: placedAt }) },
    line: {
      name: "sales.order_lines",
      toColumns: ({ order, sku, quantity, cents }) => ({ order, sku, quantity, price: Number(cents) / 100 }),
    },
  },
};

const SCHEMA = readFileSync(new URL("order-database.sql", import.meta.url), "utf8");

/** The statements that create the view `published` again after a migration. */
export const CREATE_VIEW: string = `drop view if exists published; ${/create view bridge\.published[^;]*;/.exec(SCHEMA)}
  grant select on published to bridge;`;

export const connectPool = (port: string, database: string, user: string, settings?: object): Pool =>
  new pg.Pool({ host: "127.0.0.1", port: Number(port), database, user, ...settings }).on(
    "error",
    () => undefined,
  ) as Pool;

export const startOrderServer = async (): Promise<PostgresServer | undefined> => {
  const server = await startPostgres({ fsync: false });
  await server?.query(`create role owner login; create role office login; create role bridge login;
    alter role all set search_path = bridge, sales; alter role all set timezone = 'Asia/Kathmandu'`);
  return server;
};

/** Creates a database from `order-database.sql`. Its pools close when the test ends. */
export const createOrderDatabase = async (
  server: PostgresServer | undefined,
  encoding = "UTF8",
): Promise<OrderDatabase> => {
  if (!server) throw new Error("PostgreSQL is not installed.");
  const database = `orders_${randomUUID().slice(0, 8)}`;
  await server.query(`create database ${database} owner owner template template0 encoding '${encoding}'`);
  const connect = (user: string): Pool => connectPool(new URL(server.url).port, database, user);
  const pools = {
    owner: connect("owner"),
    office: connect("office"),
    bridge: connect("bridge"),
    concordat: connect("concordat"),
  };
  onTestFinished(async () => {
    await Promise.all(Object.values(pools).map((pool) => pool.end()));
    await server.query(`drop database ${database} with (force)`);
  });
  await pools.owner.query(`create schema bridge; create schema sales; ${POSTGRES_BRIDGE_SQL}
    ${SCHEMA}`);
  return pools;
};

/** Returns a pool whose statements pass through `around`. */
export const intercept = (
  pool: BridgePool,
  around: (run: () => Promise<Result>, text: string, values?: readonly unknown[]) => Promise<Result>,
): BridgePool => ({
  connect: async () => {
    const client = await pool.connect();
    return {
      query: (text, values) => around(() => client.query(text, values) as Promise<Result>, text, values),
      release: (destroy) => client.release(destroy),
    };
  },
});
