// A published entry can also have values that only the shops write. The bridge must leave those values alone.
import { connect, defineKinds, openReplica, SILENT_LOG } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { startPostgres } from "@concordat/storage-postgres/testing";
import pg from "pg";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { POSTGRES_BRIDGE_SQL, postgresBridge } from "../src/index.js";

const server = await startPostgres({ fsync: false });
afterAll(() => server?.stop());

const kinds = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    offer: { type: "integer" },
    shelf: { type: "string" },
    stock: { merge: "counter" },
  },
  review: { product: { reference: "product", belongs: "cascade" } },
});

const openNode = async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds, log: { ...SILENT_LOG } });
  onTestFinished(() => db.close());
  return db;
};

/** Publishes tea, to which a shop then gives a shelf and a stock. */
const start = async () => {
  const pool = new pg.Pool({ connectionString: server?.url });
  onTestFinished(() => pool.end());
  const db = await openNode();
  const bridge = postgresBridge({ pool, tables: {}, published: ["product"] });
  /** Runs the statement and the bridge, and returns the errors of the rows that are set aside. */
  const publish = async (statement: string, node = db): Promise<string[]> => {
    await pool.query(statement);
    await bridge.catchUp(node);
    return (await pool.query("select error from bridge_rejected")).rows.map(({ error }) => error);
  };
  await publish(`drop schema public cascade; create schema public; ${POSTGRES_BRIDGE_SQL}
    create table products (uuid uuid primary key default gen_random_uuid(), attributes jsonb);
    create view published as select uuid, 'product' as kind, attributes from products;
    call bridge_watch('public.products');
    insert into products (attributes) values ('{"sku": "tea", "offer": 199}')`);
  const { uuid } = (await pool.query("select uuid from products")).rows[0];
  await db.kinds.product.modify(uuid, { shelf: "A4", stock: { increment: 7 } });
  return {
    bridge,
    db,
    publish,
    uuid,
    upsert: (attributes: object): string =>
      `insert into products values ('${uuid}', '${JSON.stringify(attributes)}')
       on conflict (uuid) do update set attributes = excluded.attributes`,
    tea: async (node = db) => (await node.kinds.product.get(uuid))?.attributes,
  };
};

describe.skipIf(!server)("a row that leaves the view and returns", () => {
  it("keeps the shops' values and children, and gets the row's new values", async () => {
    const { db, publish, tea, upsert, uuid } = await start();
    await db.kinds.review.create({ product: uuid });
    for (const sku of ["green", "black"]) {
      await publish("truncate products");
      expect([await tea(), await db.kinds.review.count()]).toEqual([undefined, 0]);
      await publish(upsert({ sku }));
      expect([await tea(), await db.kinds.review.count()]).toEqual([{ sku, shelf: "A4", stock: 7 }, 1]);
    }
    expect((await db.verify()).problems).toEqual([]);
  });

  it("gets the sale of a shop that was offline meanwhile", async () => {
    const { db, publish, tea, upsert, uuid } = await start();
    const shop = await openNode();
    const meet = async (): Promise<void> => {
      const connection = connect(db, shop);
      for (const [one, other] of [
        [shop, db],
        [db, shop],
      ] as const)
        await one.waitFor(other.token());
      connection.disconnect();
    };
    await meet();
    await shop.kinds.product.modify(uuid, { stock: { increment: -3 } });
    await publish("delete from products");
    await publish(upsert({ sku: "green" }));
    await meet();
    expect([await tea(), await tea(shop)]).toEqual(Array(2).fill({ sku: "green", shelf: "A4", stock: 4 }));
  });

  it("waits only while it still claims a unique value that another row has taken", async () => {
    const { publish, tea, upsert } = await start();
    await publish("update products set uuid = gen_random_uuid()");
    expect(await publish(upsert({ sku: "tea" }))).toEqual([expect.stringContaining("must be unique")]);
    expect(await tea()).toBeUndefined();
    expect(await publish(upsert({ sku: "green" }))).toEqual([]);
    expect(await tea()).toEqual({ sku: "green", shelf: "A4", stock: 7 });
  });
});

describe.skipIf(!server)("a row's keys", () => {
  it("remove an omitted value that the view has published, even on another node", async () => {
    const { bridge, db, publish, tea, upsert } = await start();
    const other = await openNode();
    const connection = connect(db, other);
    await other.waitFor(db.token());
    connection.disconnect();
    await bridge.takeOver(other);
    await publish(upsert({ sku: "tea" }), other);
    expect(await tea(other)).toEqual({ sku: "tea", shelf: "A4", stock: 7 });
  });

  it("leave an attribute to the shops once its key has been forgotten", async () => {
    const { publish, tea, upsert } = await start();
    await publish(`${upsert({ sku: "tea" })};
      update bridge_position set view_checks = view_checks #- '{publishedKeys,product}'`);
    expect(await tea()).toMatchObject({ offer: 199 });
  });

  it.for([10, null, { increment: 1 }])("cannot give a counter the value %j", async (stock) => {
    const { publish, tea, upsert } = await start();
    expect(await publish(upsert({ sku: "tea", stock }))).toEqual([expect.stringContaining('counter "stock"')]);
    expect(await publish(upsert({ sku: "tea" }))).toEqual([]);
    expect(await tea()).toMatchObject({ stock: 7 });
  });

  it("can add a running total to a counter, once", async () => {
    const { publish, tea, upsert } = await start();
    for (const offer of [1, 2])
      await publish(upsert({ sku: "tea", offer, stock: { by: "office", step: 1, total: 10 } }));
    expect(await tea()).toMatchObject({ offer: 2, stock: 17 });
  });
});
