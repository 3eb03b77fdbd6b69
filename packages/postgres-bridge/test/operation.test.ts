// Checks the bridge's loop, its timeouts and its installation, and how it gets along with the application around it.
import type { EventEmitter } from "node:events";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { POSTGRES_BRIDGE_SQL, postgresBridge } from "../src/index.js";
import { MAPPING } from "./databases/company-node.js";
import { connectPool, intercept, startOrderServer } from "./databases/order-database.js";
import { sell, startSingleHub } from "./databases/single-hub.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

const INSTALL = `set local search_path = bridge; ${POSTGRES_BRIDGE_SQL}`;
const never = (): Promise<never> => new Promise(() => undefined);

describe.skipIf(!server)("run", () => {
  it("reports a direction that keeps failing, recovers, and ends when the node closes", async () => {
    const { bridge, column, company, db } = await startSingleHub(server);
    await company.query("alter table lines add id serial; insert into products values ('tea', 1)");
    await sell(db);
    const running = bridge.run(db);
    await expect
      .poll(() => bridge.status(db), { interval: 250 })
      .toMatchObject({
        setAside: 0,
        problems: [{ code: "bridge-stalled" }],
        lastError: { message: expect.stringContaining("lines_id_seq") },
      });
    expect(await db.kinds.product.count()).toBe(1);
    await company.query("grant usage on lines_id_seq to bridge");
    await expect.poll(() => bridge.status(db), { interval: 250 }).toMatchObject({ problems: [] });
    const { lastError, lastSuccessAt } = await bridge.status(db);
    expect(Number(lastSuccessAt)).toBeGreaterThan(Number(lastError?.at));
    expect(await column("select cents from lines")).toEqual([5, 5]);
    await db.close();
    await running;
  });

  it("ends with its signal, even while PostgreSQL is silent", async () => {
    const { bridge, company, db } = await startSingleHub(server);
    const stop = new AbortController();
    const pool = intercept(company.pool, () => {
      stop.abort();
      return never();
    });
    await postgresBridge({ ...MAPPING, pool, timeoutMs: 3_600_000 }).run(db, { signal: stop.signal });
    expect((await bridge.status(db)).lastError).toBeUndefined();
    await expect(bridge.run(db, stop.signal as never)).rejects.toMatchObject({ code: "invalid_argument" });
  });
});

describe.skipIf(!server)("catchUp", () => {
  it("gives up on a silent server, but lets a slow statement succeed in the end", async () => {
    const { column, company, db } = await startSingleHub(server);
    for (const pool of [{ connect: never }, intercept(company.pool, never)])
      await expect(postgresBridge({ ...MAPPING, pool, timeoutMs: 20 }).catchUp(db)).rejects.toMatchObject({
        code: "ETIMEDOUT",
      });
    await company.query("alter table orders add check (pg_sleep(0.6) is not null)");
    await sell(db);
    const bridge = postgresBridge({ ...MAPPING, pool: company.pool, timeoutMs: 400 });
    await expect(bridge.catchUp(db)).rejects.toThrow();
    await expect.poll(() => bridge.catchUp(db)).toBe("active");
    expect(await column("select total from orders")).toEqual([10]);
  });

  it("survives a connection that fails before the pool has delivered it", async () => {
    const { column, db } = await startSingleHub(server);
    const [name] = await column("select current_database()");
    // The pool calls this function after it has removed its own listener from the connection.
    const verify = (client: EventEmitter, done: (error?: Error) => void): void =>
      done(client.listenerCount("error") > 0 ? undefined : new Error("An error would end the process."));
    const pool = connectPool(new URL(String(server?.url)).port, String(name), "bridge", { verify });
    onTestFinished(() => pool.end());
    expect(await postgresBridge({ ...MAPPING, pool }).catchUp(db)).toBe("active");
  });

  it("works with the application's own pool, whatever its type parsers and its search path", async () => {
    const { column, company, db } = await startSingleHub(server);
    const [name] = await column("select current_database()");
    const settings = { types: { getTypeParser: () => String }, options: "-c search_path=public" };
    const pool = connectPool(new URL(String(server?.url)).port, String(name), "bridge", settings);
    onTestFinished(() => pool.end());
    await company.query("insert into products values ('tea', 1)");
    await sell(db);
    await expect(postgresBridge({ ...MAPPING, pool }).catchUp(db)).rejects.toThrow("searchPath");
    await postgresBridge({ ...MAPPING, pool, searchPath: `"it's\\", public, bridge` }).catchUp(db);
    expect([await db.kinds.product.count(), await column("select total from orders")]).toEqual([1, [10]]);
  });

  it("queues the view only once for many requests, and reports the rows without a UUID", async () => {
    const { bridge, column, company, db } = await startSingleHub(server);
    await company.query(`alter table products alter uuid drop not null; insert into products values ('jam', 1, null);
      insert into products select generate_series(1, 600); delete from outbox`);
    const sizes: unknown[] = [];
    const pool = intercept(company.pool, async (run, text) => {
      if (text.startsWith("begin") && sizes.length < 5) {
        await company.query("insert into outbox default values");
        sizes.push(...(await column("select count(*) from outbox where uuid is not null")));
      }
      return run();
    });
    await postgresBridge({ ...MAPPING, pool }).catchUp(db);
    expect(Math.max(...sizes.map(Number))).toBe(602);
    const { problems } = await bridge.status(db);
    expect(problems).toMatchObject([{ code: "bridge-rows-rejected" }]);
    await company.query(
      `delete from products where uuid is null; ${/(?<=run: ).*/.exec(String(problems?.[0]?.remedy))}`,
    );
    await bridge.catchUp(db);
    expect((await bridge.status(db)).problems).toEqual([]);
  });

  it("does not duplicate the rows whose column uuid an ORM has dropped", async () => {
    const { company, copy, db } = await startSingleHub(server);
    await sell(db, 1);
    await copy();
    await company.query(`create table saved as table lines; alter table lines drop uuid;
      update bridge_position set position = null`);
    await expect(copy()).rejects.toMatchObject({ code: "invalid_argument" });
    await company.query("alter table lines add uuid uuid unique");
    expect(await copy()).toMatchObject({ lines: 1, reasons: ["Unlinked"] });
    await company.query("update lines set uuid = (select uuid from saved)");
    expect(await copy()).toMatchObject({ lines: 1, reasons: [] });

    await company.query(`drop table lines; create table lines (uuid uuid, order_uuid uuid, cents integer);
      grant all on lines to bridge; update bridge_position set position = null`);
    expect(await copy()).toMatchObject({ lines: 0, reasons: ["Deleted"] });
    await company.query("select bridge_decide(uuid, 'follow') from bridge_rejected where error like 'Deleted:%'");
    expect(await copy()).toMatchObject({ lines: 1, reasons: [] });
  });
});

describe.skipIf(!server)("the installation", () => {
  it("does not wait for a dump if nothing has changed", async () => {
    const { company, copy } = await startSingleHub(server);
    await company.write(
      0,
      "commit",
      "lock products, outbox, bridge_position, bridge_rows, bridge_rejected in access share mode",
    );
    await company.query(`set local lock_timeout = 100; ${INSTALL}; call bridge_watch('public.products')`);
    expect((await copy()).reasons).toEqual([]);
  });

  it("accepts the statements of a 1.1 bridge, whose records are completed afterwards", async () => {
    const { column, company, copy, db } = await startSingleHub(server);
    await sell(db);
    await copy();
    const records = await column("select created from bridge_rows order by uuid");
    await company.query(`insert into bridge_rows as known
      select uuid, kind, jsonb_build_object('ts', created -> 'ts', 'server', created -> 'server'), archived, changed_micros
      from bridge_rows on conflict (uuid) do update set (uuid, kind, created, archived, changed_micros) = row(excluded.*);
      update bridge_position set view_checks = view_checks - 'maintainedAtMs';
      update orders set note = 7; delete from lines`);
    expect(await copy()).toEqual({ notes: [7], lines: 0, reasons: [] });
    expect(await column("select created from bridge_rows order by uuid")).toEqual(records);
  });
});

it.skipIf(!server)("writes a row without scanning the rows that its table already has", async () => {
  const { company, copy, db } = await startSingleHub(server);
  await sell(db, 2_000);
  await copy();
  const scanned: number[] = [];
  const connect = async () => {
    const client = await company.pool.connect();
    const countScanned = async (): Promise<number> => {
      const { rows } = await client.query("select * from pg_stat_xact_user_tables where relname = 'lines'", []);
      return Number(Object(rows[0]).seq_tup_read);
    };
    return intercept({ connect: async () => client }, async (run, text) => {
      if (!text.includes("from bridge_try(")) return run();
      const [before, result] = [await countScanned(), await run()];
      scanned.push((await countScanned()) - before);
      return result;
    }).connect();
  };
  await sell(db);
  await postgresBridge({ ...MAPPING, pool: { connect } }).catchUp(db);
  // A join can read one row before it notices that its other side is empty.
  expect(Math.max(...scanned)).toBeOneOf([0, 1]);
  expect((await copy()).lines).toBe(2_002);
});
