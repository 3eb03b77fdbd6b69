import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { defineKinds, lmdbStorage, openReplica } from "@concordat/concordat";
import { POSTGRES_BRIDGE_SQL, type PostgresBridgeOptions, postgresBridge } from "@concordat/concordat/postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import pg from "pg";
import { sized } from "../sized.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";

/** An order has three lines, so one transaction of plain SQL has as many rows as a batch of the bridge. */
const ORDERS_PER_BATCH = 125;
const ROWS_PER_BATCH = 4 * ORDERS_PER_BATCH;
const WARM_UP_ROWS = sized(2_000, 500);

const [area, integer] = [{ type: "string", index: true, fixed: true }, { type: "integer" }] as const;
const kinds = defineKinds({
  product: { area, sku: { type: "string" }, cents: integer },
  order: { area, placedAt: { type: "date", ordered: true }, total: integer },
  line: { order: { reference: "order", belongs: "cascade" }, cents: integer },
});

const tables: PostgresBridgeOptions["tables"] = {
  order: { name: "orders", toColumns: ({ placedAt, total }) => ({ placed_at: placedAt, total }) },
  line: { name: "lines", toColumns: ({ cents, order }) => ({ order_uuid: order, cents }) },
};

const createTables = (schema: string): string => `
  create table ${schema}.products (id serial primary key, sku text unique, cents integer,
    uuid uuid not null unique default gen_random_uuid());
  create table ${schema}.orders (id bigserial primary key, placed_at timestamptz, total integer, uuid uuid unique);
  create table ${schema}.lines (id bigserial primary key, order_uuid uuid references ${schema}.orders (uuid),
    cents integer, uuid uuid unique);
  create index on ${schema}.lines (order_uuid);`;

const SCHEMA = `${POSTGRES_BRIDGE_SQL} create schema plain; ${createTables("plain")} ${createTables("public")}
  create view published as select uuid, 'product' as kind,
    jsonb_build_object('area', 'all', 'sku', sku, 'cents', cents) as attributes from products;
  call bridge_watch('public.products');`;

/** Prints a Markdown table with the CPU time per row of this process and of PostgreSQL's backend. It needs Linux. */
export const measureBridge = async (sizes: readonly number[], print: (line: string) => unknown): Promise<void> => {
  if (!sizes.every((rows) => rows > 0 && rows % ROWS_PER_BATCH === 0))
    throw new Error(`The numbers of rows must be multiples of ${ROWS_PER_BATCH}, but got ${sizes.join()}.`);
  const server = await startPostgres({ fsync: false });
  if (server === undefined) throw new Error("PostgreSQL is not installed. Install it with: apt-get install postgresql");
  print("| Work | Rows | Node.js, µs | PostgreSQL, µs | Times plain SQL |\n|---|---|---|---|---|");
  try {
    for (const [at, rows] of [WARM_UP_ROWS, ...sizes].entries()) {
      await server.query(`create database run_${at}`);
      // The pool keeps its one connection, so that one backend does all the work.
      const pool = new pg.Pool({
        connectionString: new URL(`run_${at}`, server.url).href,
        max: 1,
        idleTimeoutMillis: 0,
      });
      await measureSize(pool, rows, at === 0 ? () => undefined : print).finally(() => pool.end());
    }
  } finally {
    await server.stop();
  }
};

const measureSize = async (pool: pg.Pool, rows: number, print: (line: string) => unknown): Promise<void> => {
  await pool.query(SCHEMA);
  const { pid } = (await pool.query("select pg_backend_pid() as pid")).rows[0];
  const readBackendMicros = (): number => Number.parseFloat(readFileSync(`/proc/${pid}/schedstat`, "utf8")) / 1_000;
  const measure = async (name: string, work: () => Promise<unknown>, plain?: number): Promise<number> => {
    const [ownBefore, backendBefore] = [process.cpuUsage(), readBackendMicros()];
    await work();
    const { system, user } = process.cpuUsage(ownBefore);
    const [own, backend] = [(system + user) / rows, (readBackendMicros() - backendBefore) / rows];
    const ratio = plain === undefined ? 1 : (own + backend) / plain;
    print(`| ${[name, rows.toLocaleString("en"), own.toFixed(), backend.toFixed(), ratio.toFixed(1)].join(" | ")} |`);
    return own + backend;
  };
  const ofOrders = await measure("Orders and lines, by plain SQL", () => insertOrders(pool, rows));
  const directory = temporaryDirectory("bridge");
  const open = () => openReplica({ storage: lmdbStorage(directory), kinds });
  let db = await open();
  const bridge = postgresBridge({ pool, published: ["product"], tables });
  const catchUp = () => bridge.catchUp(db);
  await catchUp();

  const sell = () =>
    db.transact(async (tx) => {
      const order = await tx.kinds.order.create({ area: "north", placedAt: new Date(), total: 6 });
      for (const cents of [1, 2, 3]) await tx.kinds.line.create({ order, cents });
    });
  for (let sold = 0; sold < rows; sold += ROWS_PER_BATCH)
    await Promise.all(Array.from({ length: ORDERS_PER_BATCH }, sell));
  // The checkpoint of those sales must not count as the bridge's work.
  await db.close();
  db = await open();
  await measure("Orders and lines, by the bridge", catchUp, ofOrders);

  const insertProducts = (schema: string) => () =>
    pool.query(`insert into ${schema}.products (sku, cents) select n, n from generate_series(1, ${rows}) as n`);
  const ofProducts = await measure("Products, by plain SQL", insertProducts("plain"));
  await measure("Products, with the trigger", insertProducts("public"), ofProducts);
  await pool.query("analyze");
  await measure("Publishing those products", catchUp, ofProducts);
  await pool.query("insert into outbox default values");
  await measure("Comparing the view", catchUp, ofProducts);

  const copied = [(await pool.query("select from lines")).rowCount, await db.kinds.product.count()];
  await db.close();
  if (copied[0] !== 0.75 * rows || copied[1] !== rows) throw new Error(`The bridge has copied only ${copied} rows.`);
};

const insertOrders = async (pool: pg.Pool, rows: number): Promise<void> => {
  for (let inserted = 0; inserted < rows; inserted += ROWS_PER_BATCH) {
    const uuids = Array.from({ length: ORDERS_PER_BATCH }, () => randomUUID());
    await pool.query("begin");
    await pool.query("insert into plain.orders (uuid, placed_at, total) select unnest($1::uuid[]), now(), 6", [uuids]);
    await pool.query(
      `insert into plain.lines (uuid, order_uuid, cents)
       select gen_random_uuid(), uuid, cents from unnest($1::uuid[]) as uuid, generate_series(1, 3) as cents`,
      [uuids],
    );
    await pool.query("commit");
  }
};
