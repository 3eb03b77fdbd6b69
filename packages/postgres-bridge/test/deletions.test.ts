// Checks that the bridge deletes a row only if somebody has deleted its entry, and that it keeps families together.
import { connect, openReplica, setRetention, type Uuid } from "@concordat/replica";
import { internalsOf, outcomeOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { postgresBridge } from "../src/index.js";
import { KINDS, MAPPING, type Node, openNode } from "./databases/company-node.js";
import { intercept, startOrderServer } from "./databases/order-database.js";
import { sell, startSingleHub } from "./databases/single-hub.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

const OLD = { placedAt: new Date("2020-01-01") };
const NOTHING = { notes: [], lines: 0, reasons: [] };
const ONE_ORDER = { notes: [0], lines: 2, reasons: [] };

const purge = async (db: Node): Promise<void> => {
  await db.setHistory({ enabled: false });
  db.adjust({ changelogMaxAgeMs: 1_000 });
  await expect.poll(() => outcomeOf(db.purge()).then(() => db.status().totals.tombstones)).toBe(0);
};

/** Removes a partner's retention rules, and waits until `db` no longer knows them. */
const removeRules = async (partner: Node, db: Node): Promise<void> => {
  setRetention(partner, {});
  await expect.poll(() => internalsOf(db).retention.published.foreign, { timeout: 10_000 }).toEqual([]);
};

describe.skipIf(!server)("a deletion that may be an expiry", () => {
  it.for([
    ["keep", "a tombstone", ONE_ORDER],
    ["keep", "no tombstone", ONE_ORDER],
    ["keep", "no row", ONE_ORDER],
    ["follow", "a tombstone", NOTHING],
  ] as const)("waits for the decision to %s, with %s", async ([decision, situation, outcome]) => {
    const { company, copy, db, decide } = await startSingleHub(server, () => async () => undefined);
    const cancelled = await sell(db);
    await sell(db, 2, OLD);
    if (situation !== "no row") await copy();
    await db.delete(cancelled);
    await db.runRetention({ includeRecent: true });
    if (situation === "no tombstone") {
      await purge(db);
      expect(await copy()).toEqual({ notes: [0, 0], lines: 4, reasons: ["Expired", "Purged"] });
      await company.query("select bridge_decide($1, 'follow')", cancelled);
    }
    expect(await copy()).toEqual({ ...(situation === "no row" ? NOTHING : ONE_ORDER), reasons: ["Expired"] });
    await decide(decision);
    expect(await copy()).toEqual(outcome);
  });

  it.for([true, false])("is recognized if the node does not know a partner's rule, history: %s", async (enabled) => {
    const { bridge, copy, decide } = await startSingleHub(server);
    const [db, partner] = [await openNode(), await openNode(async () => undefined)];
    for (const node of [db, partner]) await node.setHistory({ enabled });
    const [cancelled] = [await sell(db), await sell(db, 2, OLD)];
    onTestFinished(connect(db, partner).disconnect);
    await partner.waitFor(db.token());
    await bridge.takeOver(db);
    await copy(db);
    await partner.delete(cancelled);
    await partner.runRetention({ includeRecent: true });
    await db.waitFor(partner.token());
    await removeRules(partner, db);
    expect(await copy(db)).toEqual({ ...ONE_ORDER, reasons: ["Expired"] });
    await decide("keep");
    expect(await copy(db)).toEqual(ONE_ORDER);
  });

  it.for([
    ["keep", ONE_ORDER],
    ["follow", NOTHING],
  ] as const)("waits for the decision to %s, if it was purged unseen on a node without a rule", async (row) => {
    const { bridge, copy, decide } = await startSingleHub(server);
    const db = await openNode();
    const order = await sell(db, 2, OLD);
    await bridge.takeOver(db);
    await copy(db);
    await db.delete(order);
    await purge(db);
    expect(await copy(db)).toEqual({ ...ONE_ORDER, reasons: ["Purged"] });
    await decide(row[0]);
    expect(await copy(db)).toEqual(row[1]);
  });

  it("waits for a decision if a partner's stricter rule has deleted it, and it was purged unseen", async () => {
    const { copy, db, decide } = await startSingleHub(server);
    const retention = { order: { by: "placedAt", keepMs: 86_400_000 } } as const;
    const partner = await openReplica({ storage: memoryStorage(), kinds: KINDS, retention });
    onTestFinished(() => partner.close());
    await sell(db, 2, { placedAt: new Date(Date.now() - 7 * 86_400_000) });
    await copy();
    onTestFinished(connect(db, partner).disconnect);
    await partner.waitFor(db.token());
    // A rule deletes nothing until its node's first pull has ended.
    const countAfterPass = () =>
      partner.runRetention({ includeRecent: true, takeOver: true }).then(() => partner.kinds.order.count());
    await expect.poll(countAfterPass, { timeout: 10_000 }).toBe(0);
    await db.waitFor(partner.token());
    await removeRules(partner, db);
    await purge(db);
    expect(await copy()).toEqual({ ...ONE_ORDER, reasons: ["Purged"] });
    await decide("keep");
    expect(await copy()).toEqual(ONE_ORDER);
  });

  it("needs no decision if it was purged unseen, and the application has deleted the row too", async () => {
    const { bridge, company, copy } = await startSingleHub(server);
    const db = await openNode();
    const order = await sell(db);
    await bridge.takeOver(db);
    await copy(db);
    await company.query("delete from lines; delete from orders");
    await db.delete(order);
    await purge(db);
    expect(await copy(db)).toEqual(NOTHING);
  });

  it("is found by a full comparison if the restored dump never had the row", async () => {
    const { company, copy, db, decide } = await startSingleHub(server);
    await company.dump();
    await db.delete(await sell(db));
    await sell(db, 2, OLD);
    await db.runRetention({ includeRecent: true });
    await company.restore();
    await company.query("update bridge_position set position = null");
    expect(await copy()).toEqual({ ...NOTHING, reasons: ["Expired"] });
    await decide("keep");
    expect(await copy()).toEqual(ONE_ORDER);
  });

  it("is not reported if it precedes the bridge's first turn", async () => {
    const { company, copy, db } = await startSingleHub(server, () => async () => undefined);
    await sell(db, 2, OLD);
    await db.runRetention({ includeRecent: true });
    await company.query("delete from bridge_position; insert into bridge_position default values");
    await copy();
    await company.query("update bridge_position set position = null");
    expect(await copy()).toEqual(NOTHING);
  });

  it("keeps the rows of a restored dump, and an order's status does not stop retention", async () => {
    const { company, copy, db, decide } = await startSingleHub(server);
    await sell(db, 2, OLD);
    await copy();
    await company.query("update orders set status = 'shipped'");
    await copy();
    expect(await db.kinds.status.count()).toBe(1);
    await company.dump();
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.status.count()]).toEqual([ONE_ORDER, 0]);
    await company.restore();
    expect(await copy()).toEqual({ ...ONE_ORDER, reasons: expect.arrayContaining(["Expired"]) });
    await decide("keep");
    expect(await copy()).toEqual(ONE_ORDER);
  });

  it("is archived by an application's function that passes on copies of the rows", async () => {
    const { copy, db } = await startSingleHub(
      server,
      ({ archive }) =>
        (rows) =>
          archive(rows.map((row) => ({ ...row }))),
    );
    await sell(db, 2, OLD);
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.order.count()]).toEqual([ONE_ORDER, 0]);
  });

  it.for([true, false])(
    "never follows from a rule for a published parent, with bridge.archive: %s",
    async (hasArchive) => {
      const { bridge, column, company } = await startSingleHub(server);
      const kinds = { ...KINDS, customer: { ...KINDS.customer, since: KINDS.order.placedAt } };
      const retention = { customer: { by: "since", archive: hasArchive ? bridge.archive : undefined } } as const;
      const db = await openReplica({ storage: memoryStorage(), kinds, retention });
      onTestFinished(() => db.close());
      await company.query(`create or replace view bridge.published as
      select uuid, 'customer' as kind, '{"since": "2020-01-01T00:00:00Z"}'::jsonb as attributes from customers`);
      await bridge.takeOver(db);
      await bridge.catchUp(db);
      await db.kinds.order.create({ customer: (await db.kinds.customer.first())?.uuid, note: 1 });
      await bridge.catchUp(db);
      await db.runRetention({ includeRecent: true }).catch(() => undefined);
      await company.query("update customers set active = true");
      await bridge.catchUp(db);
      expect([await column("select note from orders"), await db.kinds.order.count()]).toEqual([
        [1],
        Number(hasArchive),
      ]);
    },
  );
});

describe.skipIf(!server)("a published parent that leaves the view", () => {
  const findCustomer = async (db: Node) => (await db.kinds.customer.first({ where: { area: "office" } }))?.uuid as Uuid;

  it.for([
    ["it returns", "update customers set active = true", ONE_ORDER],
    ["the office deletes its orders", "delete from lines; delete from orders", NOTHING],
  ] as const)("is set aside until %s", async ([, remedy, outcome]) => {
    const { company, copy, db } = await startSingleHub(server);
    await sell(db, 2, { customer: await findCustomer(db) });
    await company.query("update customers set active = false");
    for (const _ of ["before the order has arrived", "afterwards"])
      expect(await copy()).toEqual({ ...ONE_ORDER, reasons: ["Cascade"] });
    await company.query(remedy);
    expect([await copy(), await db.kinds.order.count()]).toEqual([outcome, outcome.notes.length]);
  });

  it("keeps an order that arrives during the check", async () => {
    const { company, copy, db } = await startSingleHub(server);
    const customer = await findCustomer(db);
    await sell(db, 0, { customer });
    await copy();
    await company.query("delete from orders; update customers set active = false");
    let late: Promise<Uuid> | undefined;
    const pool = intercept(company.pool, async (run, text) => {
      if (text.includes("select uuid from orders")) late ??= sell(db, 2, { customer });
      await late;
      return run();
    });
    await postgresBridge({ ...MAPPING, pool }).catchUp(db);
    expect(await copy()).toEqual({ ...ONE_ORDER, reasons: ["Cascade"] });
  });
});

describe.skipIf(!server)("a family", () => {
  it("is inserted and deleted in one commit each, even if it is larger than a batch", async () => {
    const { column, company, copy, db } = await startSingleHub(server);
    const order = await sell(db, 1_100);
    await copy();
    await company.query("insert into invoices select id from orders");
    await db.delete(order);
    expect(await copy()).toMatchObject({ notes: [0], lines: 1_100 });
    await company.query("delete from invoices");
    expect([await copy(), await column("select count(distinct xid)::int from audit")]).toEqual([NOTHING, [2]]);
  });

  it("stays in SQL if the operator decides against a blocked deletion", async () => {
    const { company, copy, db, decide } = await startSingleHub(server);
    const order = await sell(db);
    await copy();
    await company.query("insert into invoices select id from orders");
    await db.delete(order);
    await copy();
    await decide("keep");
    expect(await copy()).toEqual(ONE_ORDER);
  });

  it.for([
    ["skips", "null", { notes: [0], lines: 2, reasons: ["A", "Waiting"] }],
    ["softens", "update orders set note = 9 where id = old.id", { notes: [9], lines: 0, reasons: [] }],
  ] as const)("has one outcome if a trigger %s the parent's deletion", async ([, statement, outcome]) => {
    const { company, copy, db } = await startSingleHub(server);
    const order = await sell(db);
    await copy();
    await company.query(`create function skip() returns trigger language plpgsql as 'begin ${statement}; return null; end';
      create trigger skip before delete on orders for each row execute function skip();
      create function touch() returns trigger language plpgsql as 'begin update orders set remark = 1; return null; end';
      create trigger touch after delete on lines for each row execute function touch()`);
    await db.delete(order);
    expect(await copy()).toEqual(outcome);
  });

  it("is deleted although a trigger has already marked one child as deleted", async () => {
    const { company, copy, db } = await startSingleHub(server);
    const order = await sell(db);
    await copy();
    await company.query(`alter table lines drop constraint lines_order_uuid_fkey;
      create function soften() returns trigger language plpgsql
        as 'begin update lines set cents = 0 where uuid = old.uuid and cents > 0; return null; end';
      create trigger soften before delete on lines for each row execute function soften();
      delete from lines where uuid = (select uuid from lines limit 1)`);
    await db.delete(order);
    expect(await copy()).toEqual({ notes: [], lines: 2, reasons: [] });
  });

  it("passes its children and its unique value to a new parent if the foreign key is deferrable", async () => {
    const { company, copy, db } = await startSingleHub(server);
    await company.query(`alter table orders add unique (note);
      alter table lines alter constraint lines_order_uuid_fkey deferrable`);
    const former = await sell(db);
    await copy();
    await db.transact(async ({ kinds }) => {
      const order = await kinds.order.create({ area: "office", note: 0 });
      for (const { uuid } of (await kinds.line.query()).entries) await kinds.line.modify(uuid, { order });
      await kinds.order.delete(former);
    });
    expect(await copy()).toEqual(ONE_ORDER);
  });

  it.for([
    ["a foreign key", "alter table lines add foreign key (order_uuid) references orders (uuid) on delete cascade"],
    [
      "a trigger",
      `create function clear() returns trigger language plpgsql
         as 'begin delete from lines where order_uuid = old.uuid; return null; end';
       create trigger clear after delete on orders for each row execute function clear()`,
    ],
  ])("lets its children move to a new parent before %s can cascade", async ([, cascade]) => {
    const { column, company, copy, db } = await startSingleHub(server);
    await company.query(`alter table lines drop constraint lines_order_uuid_fkey; ${cascade}`);
    const former = await sell(db);
    await copy();
    const order = await sell(db, 0);
    for (const { uuid } of (await db.kinds.line.query()).entries) await db.kinds.line.modify(uuid, { order });
    await db.delete(former);
    expect([await copy(), await column("select name from audit where operation = 'DELETE'")]).toEqual([
      ONE_ORDER,
      ["orders"],
    ]);
  });

  it("waits as a whole for a lock, while other sales arrive", async () => {
    const { company, copy, db } = await startSingleHub(server);
    const order = await sell(db);
    await copy();
    await company.write(0, "commit", "update orders set status = 'checked'");
    await db.kinds.order.modify(order, { note: 1 });
    await db.kinds.line.create({ order, cents: 1 });
    await sell(db);
    expect(await copy()).toEqual({ notes: [0, 0], lines: 4, reasons: ["Locked", "Waiting"] });
    await company.endTransactions();
    expect(await copy()).toEqual({ notes: [0, 1], lines: 5, reasons: [] });
  });

  it("is not read again for an edit of its parent", async () => {
    const { company, copy, db } = await startSingleHub(server);
    const orders = [await sell(db, 1), await sell(db, 200)];
    await copy();
    const received: number[] = [];
    for (const order of orders) {
      await db.kinds.order.modify(order, { note: 1 });
      let bytes = 0;
      const pool = intercept(company.pool, async (run) => {
        const result = await run();
        bytes += JSON.stringify(result.rows ?? []).length;
        return result;
      });
      await postgresBridge({ ...MAPPING, pool }).catchUp(db);
      received.push(bytes);
    }
    expect(received[1]).toBeLessThan(1.1 * Number(received[0]));
  });
});
