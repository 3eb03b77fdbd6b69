// From PostgreSQL 18, a generated column is virtual by default, and a trigger reads it as NULL.
import { defineKinds, openReplica, SILENT_LOG } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { startPostgres } from "@concordat/storage-postgres/testing";
import pg from "pg";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { POSTGRES_BRIDGE_SQL, postgresBridge } from "../src/index.js";

const server = await startPostgres({ fsync: false });
afterAll(() => server?.stop());
const [{ server_version_num: version } = {}] = (await server?.query("show server_version_num")) ?? [];

const kinds = defineKinds({ product: { cents: { type: "integer" } } });
const GENERATED = "uuid generated always as (md5(id::text)::uuid)";

const start = async () => {
  const pool = new pg.Pool({ connectionString: server?.url });
  onTestFinished(() => pool.end());
  await pool.query(`drop schema public cascade; create schema public; ${POSTGRES_BRIDGE_SQL}
    create table products (id integer, cents integer, uuid ${GENERATED}, "Odd ""Name" ${GENERATED},
      uuid_stored ${GENERATED} stored);
    insert into products values (1, 280);
    create view published as
      select uuid_stored as uuid, 'product' as kind, jsonb_build_object('cents', cents) as attributes from products`);
  const watch = (query: string | null) => pool.query("call bridge_watch('products', $1)", [query]);
  return { pool, watch };
};

describe.runIf(Number(version) >= 180_000)("on a table with virtual columns", () => {
  it.each([
    "select changed.uuid",
    'select CHANGED . "uuid"',
    "select (changed).UUID",
    'select changed."Odd ""Name"',
    "select changed.uuid_stored where changed.uuid is not null",
    "select (to_jsonb(changed) ->> 'uuid')::uuid",
    "select (row_to_json(changed.*)::jsonb->>'uuid')::uuid",
    "select ((to_jsonb(changed)) ->> 'uuid')::uuid",
    "select ((row_to_json(changed)::jsonb) ->> 'uuid')::uuid",
    "select (to_jsonb(changed) ->> 'uuid_stored')::uuid",
    "select (jsonb_build_object('uuid', to_jsonb(changed) -> 'uuid_stored') ->> 'uuid')::uuid",
    "select uuid from (select changed.*) as copy",
    "select (to_jsonb(changed) #>> '{uuid}')::uuid",
    "select ((to_jsonb(changed))['uuid'] #>> '{}')::uuid",
    "select (changed.to_jsonb ->> 'uuid')::uuid",
    "select /* the row's key */ changed.uuid where 'a' <> '--'",
  ])("bridge_watch rejects %s", async (query) => {
    const { pool, watch } = await start();
    await expect(watch(query)).rejects.toMatchObject({ code: "0A000", message: expect.stringContaining("as stored") });
    expect((await pool.query("select from pg_trigger where tgrelid = 'products'::regclass")).rowCount).toBe(0);
  });

  it.each([
    "select changed.uuid_stored",
    "select md5(changed.id::text)::uuid",
    "select products.uuid from public.products where id = changed.id",
    "select changed.uuid_stored -- changed.uuid is virtual\n",
    "select /* not changed.uuid */ changed.uuid_stored",
    "select changed.uuid_stored where 'changed.uuid' <> ''",
    "select (changed).uuid_stored where 'uuid' <> ''",
    null,
  ])("bridge_watch accepts %s", async (query) => {
    const { pool, watch } = await start();
    await watch(query);
    await pool.query("delete from outbox; update products set cents = 300");
    expect((await pool.query("select from outbox")).rowCount).toBe(1);
  });

  it("a bridge with an earlier watch on such a column keeps running, and reports the column", async () => {
    const { pool, watch } = await start();
    await watch("select changed.uuid_stored");
    const db = await openReplica({ storage: memoryStorage(), kinds, log: { ...SILENT_LOG } });
    onTestFinished(() => db.close());
    const bridge = postgresBridge({ pool, tables: {}, published: ["product"] });
    expect((await bridge.status(db)).unwatched).toEqual([]);

    await pool.query(`alter table products drop uuid; alter table products rename uuid_stored to uuid;
      alter table products add uuid_stored ${GENERATED}`);
    await bridge.catchUp(db);
    expect(await db.kinds.product.count()).toBe(1);
    const { unwatched, problems } = await bridge.status(db);
    expect(unwatched).toMatchObject([{ table: "public.products", problem: "unwatchable" }]);
    expect(problems).toMatchObject([{ code: "bridge-unwatched", remedy: expect.stringContaining("uuid_stored") }]);

    await watch("select changed.uuid");
    expect((await bridge.status(db)).unwatched).toEqual([]);
  });
});
