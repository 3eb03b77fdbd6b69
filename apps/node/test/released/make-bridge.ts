import { copyFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as Library from "@concordat/concordat";
import type * as Postgres from "@concordat/concordat/postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { BRIDGE_KINDS, BRIDGE_MAPPING } from "./shown-bridge.js";
import { readBackup } from "./shown-erased.js";

const SCHEMA = `
  create table products (uuid uuid primary key default gen_random_uuid(), sku text, cents integer);
  create table orders (uuid uuid primary key, cents integer constraint positive check (cents > 0));
  create view published as
    select uuid, 'product' as kind, jsonb_build_object('sku', sku, 'cents', cents) as attributes from products;
  call bridge_watch('public.products');
  insert into products (sku, cents) values ('tea', 280), ('cake', 450);`;

interface BridgedNode {
  readonly db: Library.KindReplica<typeof BRIDGE_KINDS>;
  readonly catchUp: () => Promise<unknown>;
  readonly query: (sql: string) => Promise<unknown>;
}

/** Creates a node with one order that is set aside. One change waits in each direction. */
export const makeBridge = (directory: string, packages: string): Promise<void> =>
  makeBridgedNode(directory, packages, async ({ db, catchUp, query }) => {
    for (const cents of [280, -1]) await db.kinds.order.create({ cents });
    await catchUp();
    await db.kinds.order.create({ cents: 450 });
    await query("update products set cents = 300 where sku = 'tea'");
  });

/**
 * Creates a node whose bridge has stamped the edit of one order from 280 to 300 cents, and the deletion of another.
 * `directory/node.backup` lacks both changes.
 */
export const makeStampedBridge = (directory: string, packages: string): Promise<void> =>
  makeBridgedNode(directory, packages, async ({ db, catchUp }) => {
    const edited = await db.kinds.order.create({ cents: 280 });
    const deleted = await db.kinds.order.create({ cents: 450 });
    await catchUp();
    writeFileSync(join(directory, "node.backup"), await readBackup(db));
    await db.kinds.order.modify(edited, { cents: 300 });
    await db.kinds.order.delete(deleted);
    await catchUp();
  });

/**
 * Creates a node with an active bridge in `directory/data`, and dumps its PostgreSQL database to `directory/dump.sql`.
 *
 * @param packages the folder with the release's built packages.
 */
const makeBridgedNode = async (
  directory: string,
  packages: string,
  write: (node: BridgedNode) => Promise<void>,
): Promise<void> => {
  const dist = join(packages, "concordat/dist");
  const { lmdbStorage, openReplica }: typeof Library = await import(join(dist, "index.js"));
  const { POSTGRES_BRIDGE_SQL, postgresBridge }: typeof Postgres = await import(join(dist, "postgres.js"));
  const { Pool } = createRequire(import.meta.url)("pg");
  const server = await startPostgres({ fsync: false });
  if (!server) throw new Error("The bridge's fixture needs PostgreSQL. Install it, and run this script again.");
  const pool = new Pool({ connectionString: server.url });
  try {
    await server.query(POSTGRES_BRIDGE_SQL + SCHEMA);
    const db = await openReplica({ storage: lmdbStorage(join(directory, "data")), kinds: BRIDGE_KINDS });
    const bridge = postgresBridge({ ...BRIDGE_MAPPING, pool });
    await write({ db, catchUp: () => bridge.catchUp(db), query: (sql) => server.query(sql) });
    await db.close();
    await server.runProgram("pg_dump", "--file=dump.sql", server.url);
    copyFileSync(join(server.directory, "dump.sql"), join(directory, "dump.sql"));
  } finally {
    await pool.end();
    await server.stop();
  }
};
