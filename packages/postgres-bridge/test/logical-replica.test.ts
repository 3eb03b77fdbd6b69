// Copies a bridged database by logical replication, as in a major upgrade of PostgreSQL.
import { startPostgres } from "@concordat/storage-postgres/testing";
import { expect, it } from "vitest";
import { POSTGRES_BRIDGE_SQL } from "../src/index.js";
import { connectPool } from "./databases/order-database.js";

const SCHEMA = `${POSTGRES_BRIDGE_SQL}
  create table products (uuid uuid primary key default gen_random_uuid(), cents integer);
  call bridge_watch('public.products'); truncate outbox restart identity`;

it.for([
  ["the whole database", "all tables"],
  ["a source table", "table products"],
])("a subscriber to %s gets one outbox row for each change", async ([, tables], { onTestFinished, skip }) => {
  const server = await startPostgres({ fsync: false, moreSettings: ["wal_level=logical"] });
  if (!server) return skip("PostgreSQL is not installed.");
  const { port } = new URL(server.url);
  const copy = connectPool(port, "copy", "concordat");
  onTestFinished(() => copy.end().then(() => server.stop()));
  const readCopy = async (text: string) => (await copy.query(text)).rows;
  await server.query("create database copy");
  for (const database of [server, copy]) await database.query(SCHEMA);
  await server.query(`create publication changes for ${tables}`);
  await server.query("select pg_create_logical_replication_slot('copy', 'pgoutput')");
  await copy.query(`create subscription copy connection 'host=127.0.0.1 port=${port} user=concordat dbname=postgres'
    publication changes with (create_slot = false, copy_data = false)`);

  for (const change of [
    "insert into products (cents) values (1)",
    "truncate products",
    "insert into products (cents) values (2)",
  ])
    await server.query(change);
  await expect.poll(() => readCopy("select cents from products")).toEqual([{ cents: 2 }]);
  expect(await readCopy("select uuid from outbox order by id")).toEqual(
    await server.query("select uuid from outbox order by id"),
  );
});
