// Runs the bridge on one node, against the constraints, triggers, roles and column types of an existing database.
import { Readable } from "node:stream";
import { connect, defineKinds, openReplica, SILENT_LOG } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { POSTGRES_BRIDGE_SQL, type PostgresBridgeOptions, postgresBridge } from "../src/index.js";
import { createOrderDatabase, intercept, MAPPING, startOrderServer } from "./databases/order-database.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

const [string, integer] = [{ type: "string" }, { type: "integer", required: true }] as const;
const kinds = defineKinds({
  product: {
    area: string,
    sku: { type: "string", unique: true },
    title: string,
    cents: integer,
    since: { type: "date" },
  },
  delivery: { area: { ...string, fixed: true }, sku: string, quantity: integer },
  order: { area: string, placedAt: { type: "date", ordered: true } },
  line: {
    order: { reference: "order", belongs: "cascade" },
    sku: string,
    quantity: { type: "integer", default: 1 },
    cents: integer,
  },
});

const PLACED_AT = new Date("2020-03-04T05:06:07.089Z");

const start = async (options: Partial<PostgresBridgeOptions> = {}, encoding?: string) => {
  const pools = await createOrderDatabase(server, encoding);
  const through = (pool: PostgresBridgeOptions["pool"]) => postgresBridge({ ...MAPPING, ...options, pool });
  const bridge = through(pools.bridge);
  const retention = { order: { by: "placedAt", archive: bridge.archive } } as const;
  const db = await openReplica({ storage: memoryStorage(), kinds, retention, log: { ...SILENT_LOG } });
  onTestFinished(() => db.close());
  await pools.office.query(`insert into products (sku, title) values ('tea', 'Tea'), ('jam', 'Jam');
    insert into prices select id, id from products`);
  await bridge.catchUp(db);
  const sql = async (text: string) => (await pools.owner.query(text)).rows;
  return {
    bridge,
    db,
    pools,
    sql,
    through,
    run: () => bridge.catchUp(db),
    column: async (text: string) => (await sql(text)).flatMap(Object.values),
    prices: async () =>
      Object.fromEntries(
        (await db.kinds.product.query()).entries.map(({ attributes: { sku, cents } }) => [sku, cents]),
      ),
    sell: async (values: { sku?: string; quantity?: number; cents?: number } = {}, area = "north") => {
      const { result } = await db.transact(async (tx) => {
        const order = await tx.kinds.order.create({ area, placedAt: PLACED_AT });
        return { order, line: await tx.kinds.line.create({ order, sku: "tea", cents: 250, ...values }) };
      });
      return result;
    },
  };
};

/** Returns the statement that moves the traces of the bridge's last turn into the past. */
const backDate = (ageMs: number): string =>
  `update bridge_position set view_checks = jsonb_set(view_checks, '{heartbeat,atMs}', '${Date.now() - ageMs}')`;

const withView = (attributes: string, from = "products join prices on product_id = id"): string =>
  `create or replace view published as
   select uuid, 'product' as kind, jsonb_build_object('sku', sku, ${attributes}) as attributes from ${from}`;

describe.skipIf(!server)("rejected rows", () => {
  it("sets a row aside if it would move an entry whose area is fixed", async () => {
    const { column, db, run, sql } = await start();
    await sql("insert into deliveries (shop, sku, quantity) values ('north', 'tea', 1)");
    await run();
    await sql("update deliveries set shop = 'south'");
    await run();
    expect(await column("select error from bridge_rejected")).toEqual([expect.stringContaining("area is fixed")]);
    expect((await db.kinds.delivery.query()).entries).toMatchObject([{ attributes: { area: "north" } }]);
  });

  it("sets aside a row with a date that does not exist", async () => {
    const { column, db, run, sql } = await start();
    await sql(withView("'cents', 1, 'since', '2021-02-30'"));
    await sql("update products set title = 'Renamed'");
    await run();
    expect(await column("select error from bridge_rejected")).toEqual(
      Array(2).fill(expect.stringContaining("2021-02-30")),
    );
    expect(await db.kinds.product.count({ since: { present: true } })).toBe(0);
  });

  it("sets aside whatever PostgreSQL rejects, until it is corrected on either side or deleted", async () => {
    const { bridge, column, db, run, sell, sql } = await start({}, "LATIN1");
    await sql(`insert into recalls values ('jam');
      create function discard() returns trigger language plpgsql as 'begin return null; end';
      create trigger discard before insert on order_lines for each row when (new.sku = 'gift') execute function discard()`);
    const faults = [{ quantity: 0 }, { quantity: 40_000 }, { sku: "x".repeat(13) }, { sku: "茶" }, { sku: "gift" }];
    const sales = await Promise.all(faults.map((fault) => sell(fault)));
    const [recalled, cancelled, unknownShop] = [
      await sell({ sku: "jam" }),
      await sell({ cents: -1 }),
      await sell({}, "west"),
    ];
    await sell({ sku: "thé" });
    await run();
    expect(await column("select sku from order_lines")).toEqual(["thé"]);
    expect(await column("select uuid from bridge_rejected order by 1")).toEqual(
      [...[...sales, recalled, cancelled, unknownShop].map(({ line }) => line), unknownShop.order].sort(),
    );
    expect(await column(`select kind, error from bridge_rejected where uuid = '${recalled.line}'`)).toEqual([
      "line",
      "jam is recalled",
    ]);

    for (const { line } of sales) await db.kinds.line.modify(line, { sku: "tea", quantity: 1 });
    // The deletion of an order that is past its retention date could be an expiry.
    await db.kinds.order.modify(cancelled.order, { placedAt: new Date() });
    await db.delete(cancelled.order);
    await sql("delete from recalls; insert into shops values ('west')");
    await run();
    expect(await sql("select from order_lines")).toHaveLength(8);
    expect(await bridge.status(db)).toMatchObject({ setAside: 0 });
  });

  it("sets aside an entry whose mapping throws", async () => {
    const toColumns = ({ area }: { area?: unknown }) => ({ shop: JSON.parse(String(area)), PlacedAt: PLACED_AT });
    const { column, run, sell } = await start({ tables: { order: { name: "orders", toColumns } } });
    const [bad, good] = [await sell(), await sell({}, '"south"')];
    await run();
    expect(await column("select uuid from orders union all select uuid from bridge_rejected")).toEqual([
      good.order,
      bad.order,
    ]);
  });

  it.for([
    ["a missing value", withView("'cents', nullif(amount, 7)")],
    [
      "a bigint that a number cannot hold",
      withView("'cents', case amount when 7 then 9007199254740993 else amount end"),
    ],
    ["an expression that fails", withView("'cents', amount + 0 / (amount - 7)")],
    [
      "a join that repeats it",
      withView("'cents', amount", "products join prices on product_id = id, generate_series(0, amount / 7)"),
    ],
  ] as const)("keeps the last values of a product with %s", async ([, view]) => {
    const { column, prices, run, sql } = await start();
    await sql(`${view}; update prices set amount = 8 - product_id`);
    await run();
    expect([await prices(), await column("select rejected_by from bridge_rejected")]).toEqual([
      { tea: 100, jam: 6 },
      ["concordat"],
    ]);
    await sql(withView("'cents', amount"));
    await run();
    expect([await prices(), await sql("select from bridge_rejected")]).toEqual([{ tea: 7, jam: 6 }, []]);
  });

  it("applies swaps of unique values, even next to a rejected row", async () => {
    const { column, db, prices, run, sell, sql } = await start();
    await sql("alter table order_lines add unique (quantity) deferrable");
    const [first, second] = [await sell({ quantity: 1 }), await sell({ quantity: 2 })];
    await run();
    await db.transact(async (tx) => {
      await tx.kinds.line.modify(first.line, { quantity: 2 });
      await tx.kinds.line.modify(second.line, { quantity: 1 });
    });
    await sell({ quantity: 0 });
    await sql(`update products set sku = id; update products set sku = (array['jam', 'tea'])[id];
      insert into products (sku, title) values ('cake', 'Cake'); insert into prices values (3, null)`);
    await run();
    expect(await column(`select quantity from order_lines where uuid = '${first.line}'`)).toEqual([2]);
    expect(await prices()).toEqual({ jam: 100, tea: 200 });
  });

  it.for([
    ["57P01", "perform pg_terminate_backend(pg_backend_pid())"],
    ["40P01", "raise deadlock_detected"],
    ["53100", "raise disk_full"],
  ])("does not blame a row for the error %s", async ([code, statement]) => {
    const { run, sell, sql } = await start();
    await sql(`create function fail() returns trigger language plpgsql as 'begin ${statement}; return new; end';
      create trigger fail before insert on order_lines for each row execute function fail()`);
    await sell();
    await expect(run()).rejects.toMatchObject({ code });
    expect(await sql("select from bridge_rejected")).toEqual([]);
    await sql("drop function fail cascade");
    await run();
    expect(await sql("select from order_lines")).toHaveLength(1);
  });

  it("lets retention delete an order only once all of its rows are stored", async () => {
    const { column, db, run, sell, sql } = await start();
    await sql("insert into recalls values ('tea')");
    await sell();
    for (const _ of ["before the feed has been read", "while the line is set aside"]) {
      await expect(db.runRetention({ includeRecent: true })).rejects.toMatchObject({ code: "retention_failed" });
      await run();
    }
    expect(await column("select archived from bridge_rows")).toEqual([false]);
    await sql("delete from recalls");
    await run();
    await db.runRetention({ includeRecent: true });
    await run();
    expect([await db.kinds.line.count(), await column("select total from order_lines")]).toEqual([0, ["2.50"]]);
  });

  it("needs at most twice the statements for a sale while 1,000 rows are set aside in each direction", async () => {
    const { bridge, db, pools, run, sell, sql, through } = await start();
    const countStatements = async (): Promise<number> => {
      let count = 0;
      await sell();
      await sql("update bridge_rejected set retry_at = now()");
      await through(intercept(pools.bridge, (statement) => statement().finally(() => count++))).catchUp(db);
      return count;
    };
    const withNone = await countStatements();
    await Promise.all(Array.from({ length: 1_000 }, () => sell({ quantity: 0 })));
    await sql(`insert into products (sku, title) select generate_series(1, 1000), '';
      insert into prices select id from products where title = ''`);
    await run();
    expect(await bridge.status(db)).toMatchObject({ setAside: 2_000 });
    expect(await countStatements()).toBeLessThanOrEqual(2 * withNone);
    expect(await sql("select from order_lines")).toHaveLength(2);

    await sql(
      "alter table order_lines drop constraint order_lines_quantity_check; update bridge_rejected set retry_at = now()",
    );
    await sql("delete from products where title = ''");
    await run();
    expect(await bridge.status(db)).toMatchObject({ setAside: 0 });
  });
});

describe.skipIf(!server)("an existing database", () => {
  it("keeps its defaults, its own columns and its own rows, even in a full comparison", async () => {
    const { column, db, run, sell, sql } = await start();
    await sql(`insert into orders (shop, "PlacedAt", uuid) values ('south', now(), gen_random_uuid())`);
    const { order, line } = await sell();
    await run();
    expect(await column("select status, currency from orders where id = 2")).toEqual(["new", "EUR"]);
    await sql("update orders set status = 'invoiced'");
    await db.kinds.order.modify(order, { area: "south" });
    await db.delete(line);
    await db.kinds.line.create({ order, sku: "tea", quantity: 3, cents: 1 });
    await run();
    expect(await column("select status, shop from orders where id = 2")).toEqual(["invoiced", "south"]);
    expect(await column("select id, quantity from order_lines")).toEqual(["2", 3]);
    const versions = await sql("select xmin from orders");
    await sql(`${POSTGRES_BRIDGE_SQL}; update bridge_position set position = null`);
    await run();
    expect(await sql("select xmin from orders")).toEqual(versions);
  });

  it("exchanges exact values, whatever the session's time zone", async () => {
    const toColumns = ({ placedAt }: { placedAt?: unknown }) => ({
      at: placedAt,
      utc: placedAt,
      big: 2n ** 62n + 1n,
      exact: "0.12345678901234567891",
      bytes: Buffer.from([0, 255]),
      tags: ["a", "b,c"],
      details: { gift: true },
    });
    const { column, db, run, sell, sql } = await start({ tables: { order: { name: "log", toColumns } } });
    await sql(`create table log (uuid uuid, at timestamptz, utc timestamp, big bigint, exact numeric, bytes bytea,
        tags text[], details json) partition by range (at);
      create table log_rest partition of log default; grant all on log to bridge;
      ${withView("'cents', 1, 'since', timestamptz '2020-03-04 05:06:07.089123Z'")}; insert into outbox default values`);
    await sell();
    await run();
    expect(await column("select at, utc::text, big, exact, bytes::text, tags, details from log")).toEqual([
      PLACED_AT,
      "2020-03-04 05:06:07.089",
      "4611686018427387905",
      "0.12345678901234567891",
      "\\x00ff",
      ["a", "b,c"],
      { gift: true },
    ]);
    expect((await db.kinds.product.first())?.attributes.since).toEqual(PLACED_AT);
  });

  it("reports rows that a policy hides, deletes nothing, and keeps copying sales", async () => {
    const { db, pools, prices, run, sell, sql } = await start();
    await sql("alter table products force row level security");
    await pools.office.query("update prices set amount = 5");
    await sell();
    await db.delete((await sell()).order);
    await expect(run()).rejects.toMatchObject({ code: "42501" });
    expect([await prices(), await sql("select from orders")]).toEqual([{ tea: 100, jam: 200 }, [{}]]);
    await sql("alter table products no force row level security");
    await run();
    expect(await prices()).toEqual({ tea: 500, jam: 500 });
  });

  it("reports a missing grant, and keeps publishing", async () => {
    const { bridge, db, prices, run, sell, sql } = await start();
    await sql("revoke insert on order_lines from bridge; update prices set amount = 5");
    await sell();
    expect((await bridge.status(db)).backlog).toEqual({ toConcordat: 2, toPostgres: 2 });
    await expect(run()).rejects.toMatchObject({ code: "42501" });
    expect(await prices()).toEqual({ tea: 500, jam: 500 });
    expect(await bridge.status(db)).toMatchObject({ backlog: { toConcordat: 0, toPostgres: 2 }, setAside: 0 });
  });

  it("publishes the writes and truncations of logical replication, even in a partition", async () => {
    const { pools, prices, run, sql } = await start();
    await sql(`create table offers (uuid uuid, cents integer) partition by range (cents);
      create table offers_rest partition of offers default; call bridge_watch('offers');
      ${withView("'cents', cents", "products join offers using (uuid)")}`);
    await run();
    await pools.concordat.query(
      "set session_replication_role = replica; insert into offers select uuid, 9 from products",
    );
    await run();
    expect(await prices()).toEqual({ tea: 9, jam: 9 });
    await pools.concordat.query("set session_replication_role = replica; truncate offers_rest");
    await run();
    expect(await prices()).toEqual({});
  });

  it("has triggers that ignore the application's temporary tables, and survive a renamed column", async () => {
    const { column, pools, prices, run, sql } = await start();
    await pools.office.query("create temporary table outbox (uuid uuid); update prices set amount = 5");
    await run();
    expect(await prices()).toEqual({ tea: 500, jam: 500 });
    expect(
      await column(`select distinct proconfig[1], has_function_privilege('office', oid, 'execute')
        from pg_proc where prosecdef and pronamespace = 'bridge'::regnamespace`),
    ).toEqual(["search_path=pg_catalog, pg_temp", false]);
    await expect(sql("call bridge_watch('prices', 'select uuid from products')")).rejects.toMatchObject({
      code: "42P01",
    });

    await sql("alter table prices rename product_id to product");
    await pools.office.query("update prices set amount = 6");
    await run();
    expect(await prices()).toEqual({ tea: 600, jam: 600 });
    await sql("call bridge_watch('prices', null)");
    await run();
    await pools.office.query("update prices set amount = 7");
    await run();
    expect(await prices()).toEqual({ tea: 700, jam: 700 });
  });

  it("keeps an outbox table of its own", async () => {
    const { db, pools, prices, sql, through } = await start();
    const [{ name } = {}] = await sql("select current_database() as name");
    await sql(`set search_path = sales, bridge; alter role owner in database ${name} set search_path from current;
      create table outbox as select 1 as id, gen_random_uuid() as uuid`);
    await sql("create table published (); update prices set amount = 5");
    await through(pools.owner).catchUp(db);
    expect(await prices()).toEqual({ tea: 500, jam: 500 });
    await expect(sql(`set search_path = sales; ${POSTGRES_BRIDGE_SQL}`)).rejects.toMatchObject({ code: "42P07" });
    expect(await sql("select from sales.outbox")).toHaveLength(1);
  });
});

describe.skipIf(!server)("a migration", () => {
  const withRate = (source: string): string => withView(`'cents', 100 * amount * (select max(rate) from ${source})`);
  const RATES = "create table rates as select 1 as rate";
  const WATCHED = `call bridge_watch('rates', null); ${withRate("rates")}`;

  it.for([
    ["a joined table", `${RATES}; ${withRate("rates")}`],
    ["a nested view", `${RATES}; create view a as table rates; create view b as table a; ${withRate("b")}`],
    [
      "a function with a parsed body",
      `${RATES}; create function rate() returns integer security definer return (table rates); ${withRate("rate()")}`,
    ],
    ["a disabled trigger", `${RATES}; ${WATCHED}; alter table rates disable trigger bridge_changed`],
    ["a trigger that ignores replication", `${RATES}; ${WATCHED}; alter table rates enable trigger user`],
    ["a dropped trigger", `${RATES}; ${WATCHED}; drop trigger bridge_truncated on rates`],
    [
      "a new partition",
      `create table rates (rate integer) partition by list (rate); ${WATCHED};
       create table rest partition of rates default; insert into rates values (1)`,
    ],
    [
      "an inheriting table",
      `create table parent (rate integer); call bridge_watch('parent', null); ${withRate("parent")};
       create table rates () inherits (parent); insert into rates values (1)`,
    ],
    [
      "the triggers of another bridge",
      `${RATES}; ${WATCHED}; create schema other; set local search_path = other; ${POSTGRES_BRIDGE_SQL}
       call other.bridge_watch('bridge.rates', null)`,
    ],
  ] as const)("that leaves %s is reported with a remedy, and both directions continue", async ([, migration]) => {
    const { bridge, db, prices, run, sell, sql } = await start();
    await sql(migration);
    await sql("update prices set amount = 5");
    await sell();
    await run();
    expect([await prices(), await sql("select from orders")]).toEqual([{ tea: 500, jam: 500 }, [{}]]);
    const { unwatched } = await bridge.status(db);
    expect(unwatched).toMatchObject([{ table: "bridge.rates" }]);
    await sql(`update rates set rate = 2; ${/(?<=run: ).*/.exec(unwatched?.[0]?.remedy ?? "")}`);
    await run();
    expect([await prices(), (await bridge.status(db)).unwatched]).toEqual([{ tea: 1_000, jam: 1_000 }, []]);
  });

  it.for([
    ["renamed", "sales.Old", `alter table prices rename to "Old"; create table sales.prices as table "Old"`],
    ["unwatchable", "bridge.rates", `create materialized view rates as select 1 as rate; ${withRate("rates")}`],
    ["missing-view", "published", "drop table prices cascade"],
  ] as const)("can leave the problem %s", async ([problem, name, migration]) => {
    const { bridge, db, run, sql } = await start();
    await sql(migration);
    await run();
    expect((await bridge.status(db)).unwatched).toMatchObject([{ problem, table: name.replace("Old", '"Old"') }]);
  });

  it.for([
    ["the new view", withRate("a")],
    ["the renamed view", withRate("former")],
  ] as const)("that replaces a nested view is reported until published reads %s again", async ([, remedy]) => {
    const { bridge, db, run, sql } = await start();
    const listUnwatchedAfter = async (migration: string) => {
      await sql(migration);
      await run();
      return (await bridge.status(db)).unwatched;
    };
    const nested = `${RATES}; call bridge_watch('rates', null); create view a as table rates; ${withRate("a")}`;
    expect(await listUnwatchedAfter(nested)).toEqual([]);
    expect(await listUnwatchedAfter("alter view a rename to former")).toEqual([]);
    for (const migration of ["create view a as select 2 * rate as rate from rates", "select"])
      expect(await listUnwatchedAfter(migration)).toMatchObject([{ problem: "renamed", table: "bridge.former" }]);
    expect(await listUnwatchedAfter(remedy)).toEqual([]);
  });

  it("is followed by a comparison, at once or on schedule", async () => {
    const { bridge, db, pools, prices, run, sql } = await start();
    await sql(`create table offers as select 100 as percent;
      ${withView("'area', 'all', 'title', title, 'cents', amount * (table offers)")}`);
    await run();
    await sql(`alter table prices disable trigger bridge_changed; update prices set amount = 2;
      alter table prices enable always trigger bridge_changed`);
    await run();
    const { lastComparison } = await bridge.status(db);
    expect([await prices(), lastComparison?.differed]).toEqual([{ tea: 200, jam: 200 }, 1]);

    await sql("update offers set percent = 50");
    await run();
    expect(await bridge.status(db)).toMatchObject({ lastComparison });
    await postgresBridge({ ...MAPPING, pool: pools.bridge, compareEveryMs: 1 }).catchUp(db);
    const later = (await bridge.status(db)).lastComparison;
    expect([await prices(), later?.differed]).toEqual([{ tea: 100, jam: 100 }, 2]);
    expect(Number(later?.startedAt)).toBeGreaterThan(Number(lastComparison?.startedAt));
  });

  it("may publish all tables, once an earlier installation has run the SQL again", async () => {
    const { pools, prices, run, sell, sql } = await start();
    await pools.concordat.query(`alter table bridge_position replica identity default;
      create publication warehouse for all tables`);
    await sql(`${POSTGRES_BRIDGE_SQL}; update prices set amount = 5`);
    await sell();
    await run();
    expect([await prices(), await sql("select from orders")]).toEqual([{ tea: 500, jam: 500 }, [{}]]);
  });
});

describe.skipIf(!server)("a running bridge", () => {
  it("needs ten statements while it is idle", async () => {
    const { db, pools, sql, through } = await start();
    // A heartbeat needs one more statement, so the last one is dated as late as possible.
    await sql(
      `update bridge_position set view_checks = jsonb_set(view_checks, '{heartbeat,atMs}', '${Date.now() + 14_000}')`,
    );
    let count = 0;
    await through(intercept(pools.bridge, (statement) => statement().finally(() => count++))).catchUp(db);
    expect(count).toBe(10);
  });

  it("publishes a price before the rest of a comparison of the view", async () => {
    const { bridge, db, pools, prices, sql, through } = await start();
    await sql(`insert into deliveries (shop, sku, quantity) select 'north', 'tea', generate_series(1, 1600);
      delete from outbox; insert into outbox default values`);
    let deliveriesBeforePrice = 0;
    const pool = intercept(pools.bridge, async (statement, text) => {
      if (text.startsWith("begin") && (await prices()).tea === 100) {
        deliveriesBeforePrice = await db.kinds.delivery.count();
        if (deliveriesBeforePrice > 0) await sql("update prices set amount = 5");
      }
      return statement();
    });
    await through(pool).catchUp(db);
    expect(deliveriesBeforePrice).toBeLessThanOrEqual(500);
    expect((await bridge.status(db)).lastComparison?.differed).toBe(1_600);
  });

  it("stays on its node if all nodes restore that node's backup, and tells the others how to take over", async () => {
    const { bridge, db, run } = await start();
    const events: string[] = [];
    const ignore = (): void => undefined;
    const log = { debug: ignore, info: ignore, error: ignore, warn: (event: string) => void events.push(event) };
    const other = await openReplica({ storage: memoryStorage(), kinds, log });
    onTestFinished(() => other.close());
    const backup = await Readable.from(db.backup()).toArray();
    for (const node of [other, db]) await node.restore({ backup: Readable.from(backup), discardLocalChanges: true });
    expect([await bridge.catchUp(other), await run()]).toEqual(["standby", "active"]);
    expect((await bridge.status(other)).remedy).toContain("takeOver");
    expect(events).toEqual(["bridge_not_restored", "bridge_problem"]);
  });

  it.for(["backlog", "full comparison"])("publishes a price in the middle of a %s", async (cause) => {
    const { db, pools, prices, sell, sql, through } = await start();
    await Promise.all(Array.from({ length: 600 }, () => sell()));
    if (cause === "full comparison") await sql("update bridge_position set position = null");
    let linesBeforePrice = 0;
    const pool = intercept(pools.bridge, async (statement, text) => {
      if (text.startsWith("begin") && (await prices()).tea === 100) {
        await sql("update prices set amount = 5 where exists (select from orders)");
        linesBeforePrice = (await sql("select from order_lines")).length;
      }
      return statement();
    });
    await through(pool).catchUp(db);
    expect([(await prices()).tea, (await sql("select from order_lines")).length]).toEqual([500, 600]);
    expect(linesBeforePrice).toBeLessThan(600);
  });

  it("stands by on a second node until it takes over, and stays active after a restore", async () => {
    const { bridge, db, run, sell, sql } = await start();
    const other = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => other.close());
    const link = connect(db, other);
    await sell();
    await other.waitFor(db.token());
    link.disconnect();
    expect([await bridge.catchUp(other), await sql("select from orders")]).toEqual(["standby", []]);
    expect(await bridge.status(other)).toMatchObject({ state: "standby", owner: db.serverUuid });

    await db.restore({ backup: Readable.from(await Readable.from(db.backup()).toArray()) });
    await sell();
    expect(await run()).toBe("active");
    await other.kinds.order.create({ area: "south", placedAt: PLACED_AT });
    await bridge.takeOver(other);
    expect([await run(), await bridge.catchUp(other)]).toEqual(["standby", "active"]);
    expect(await sql("select from orders")).toHaveLength(3);
  });

  it("is reported on standby only while no node is known to run it", async () => {
    const { bridge, db, run, sql } = await start();
    const other = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => other.close());
    const listProblems = async () => (await bridge.status(other)).problems ?? [];
    const backup = await Readable.from(db.backup()).toArray();
    await other.restore({ backup: Readable.from(backup) });
    expect(await listProblems()).toMatchObject([{ code: "bridge-standby" }]);
    connect(db, other);
    await run();
    await expect.poll(listProblems).toEqual([]);

    await sql(backDate(2 * 86_400_000));
    const [problem] = await listProblems();
    await run();
    expect([problem?.code, await listProblems()]).toEqual(["bridge-standby", []]);

    await sql(String(/(?<=run: ).*/.exec(String(problem?.remedy))));
    expect([await bridge.catchUp(other), await run()]).toEqual(["active", "standby"]);
    await other.restore({ backup: Readable.from(backup), discardLocalChanges: true });
    expect(await bridge.catchUp(other)).toBe("active");
  });

  it("is quiet on standby between the calls of catchUp, but not once run has ended", async () => {
    const { bridge, db, sql } = await start();
    const other = await openReplica({ storage: memoryStorage(), kinds });
    onTestFinished(() => other.close());
    const listProblemsAfter = async (statement: string) => {
      await sql(statement);
      return (await bridge.status(other)).problems?.map(({ code }) => code);
    };
    expect(await listProblemsAfter(backDate(600_000))).toEqual([]);
    expect(await listProblemsAfter("update bridge_position set view_checks = view_checks - 'heartbeat'")).toEqual([]);

    const stop = new AbortController();
    const running = bridge.run(db, { signal: stop.signal });
    await expect.poll(() => sql("select from bridge_position where view_checks ? 'heartbeat'")).toHaveLength(1);
    stop.abort();
    await running;
    expect(await listProblemsAfter(backDate(600_000))).toEqual(["bridge-standby"]);
  });

  it.for(["alter table bridge_position drop view_checks", "drop function bridge_decide"])(
    "copies nothing after %s, until the SQL has run again",
    async (statement) => {
      const { pools, prices, run, sql } = await start();
      await sql(`${statement}; update prices set amount = 5`);
      await expect(run()).rejects.toThrow("Run POSTGRES_BRIDGE_SQL again");
      await pools.owner.query(POSTGRES_BRIDGE_SQL);
      await run();
      expect(await prices()).toEqual({ tea: 500, jam: 500 });
    },
  );

  it("rejects a mapping that does not fit the kinds or the tables", async () => {
    const { db, pools, sell } = await start();
    await sell();
    const order = { name: "orders", toColumns: () => ({ placed_at: PLACED_AT }) };
    for (const options of [
      { published: ["prodcut"] },
      { published: ["order"] },
      { tables: { order } },
      { compareEveryMs: 0 },
      { timeoutMs: 0 },
      { searchPath: "" },
    ]) {
      const run = async () => postgresBridge({ ...MAPPING, ...options, pool: pools.bridge }).catchUp(db);
      await expect(run()).rejects.toMatchObject({ code: "invalid_argument" });
    }
  });
});
