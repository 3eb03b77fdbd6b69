// Checks what the bridge does if the application deletes a mapped row, or if its trigger skips a write.

import { type Archive, REMOVE } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { afterAll, describe, expect, it } from "vitest";
import { type PostgresBridge, postgresBridge } from "../src/index.js";
import { MAPPING, OWN_LIBRARY } from "./databases/company-node.js";
import { intercept, startOrderServer } from "./databases/order-database.js";
import { sell, startSingleHub } from "./databases/single-hub.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

const OLD = { placedAt: new Date("2020-01-01") };
const NOTHING = { notes: [], lines: 0, reasons: [] };
const COMPARE = "update bridge_position set position = null";
const DELETE = "delete from lines; delete from orders";

/** An application's own archive may pass on copies of the rows. */
const delivering =
  (form: string) =>
  ({ archive }: PostgresBridge): Archive =>
  (rows) =>
    archive(form === "rows" ? rows : rows.map((row) => ({ ...row })));

/** Starts a hub whose application may delete the rows of `kinds`. */
const startCleaningHub = (form = "rows", kinds = ["order", "line"]) => {
  const tables = Object.entries(MAPPING.tables).map(([kind, table]) => [
    kind,
    { ...table, allowDeletedRows: kinds.includes(kind) },
  ]);
  return startSingleHub(server, delivering(form), OWN_LIBRARY, { ...MAPPING, tables: Object.fromEntries(tables) });
};

describe.skipIf(!server)("a row that the application has deleted", () => {
  it.for([
    ["an edit", "keep"],
    ["an edit", "follow"],
    ["a full comparison", "keep"],
    ["a full comparison", "follow"],
    ["retention", "keep"],
    ["retention", "follow"],
    ["an edit and retention", "keep"],
    ["an edit and retention", "follow"],
  ] as const)("waits after %s for the decision to %s", async ([cause, decision]) => {
    const { company, copy, db, decide } = await startSingleHub(server);
    const order = await sell(db, 2, OLD);
    await copy();
    await company.query(DELETE);
    if (cause.startsWith("an edit")) await db.kinds.order.modify(order, { remark: 1 });
    if (cause === "a full comparison") await company.query(COMPARE);
    if (cause.endsWith("retention")) await expect(db.runRetention({ includeRecent: true })).rejects.toThrow("Deleted:");
    expect(await copy()).toEqual({ ...NOTHING, reasons: ["Deleted"] });
    await decide(decision);
    const outcome = decision === "keep" ? NOTHING : { notes: [0], lines: 2, reasons: [] };
    expect(await copy()).toEqual(outcome);
    await company.query(COMPARE);
    expect(await copy()).toEqual(outcome);
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.order.count()]).toEqual([outcome, 0]);
  });

  it.for(["rows", "copies"])("keeps its entry until the table allows that, if retention delivers %s", async (form) => {
    const { company, copy, db, decide } = await startCleaningHub(form, ["line"]);
    await sell(db, 2, OLD);
    await copy();
    await company.query(DELETE);
    for (const _ of ["before the entry is set aside", "afterwards"])
      await expect(db.runRetention({ includeRecent: true })).rejects.toThrow("allowDeletedRows");
    expect(await copy()).toEqual({ ...NOTHING, reasons: ["Deleted"] });
    await decide("follow");
    await copy();
    await company.query("delete from lines");
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.order.count()]).toEqual([{ ...NOTHING, notes: [0] }, 0]);
  });

  it.for([
    ["keep", "rows"],
    ["follow", "rows"],
    ["follow", "copies"],
  ] as const)("obeys the decision to %s right after retention has delivered %s", async ([decision, form]) => {
    const { company, copy, db, decide } = await startCleaningHub(form, []);
    await sell(db, 2, OLD);
    await copy();
    await company.query(DELETE);
    await expect(db.runRetention({ includeRecent: true })).rejects.toThrow("Deleted:");
    await decide(decision);
    const outcome = decision === "keep" ? NOTHING : { notes: [0], lines: 2, reasons: [] };
    expect(await copy()).toEqual(outcome);
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.order.count()]).toEqual([outcome, 0]);
  });

  it("keeps an edited entry even if the table allows deleted rows", async () => {
    const { company, copy, db } = await startCleaningHub();
    const order = await sell(db, 2, OLD);
    await copy();
    await company.query(DELETE);
    await db.kinds.order.modify(order, { remark: 1 });
    await expect(db.runRetention({ includeRecent: true })).rejects.toThrow("Deleted:");
  });

  it.for(["rows", "copies"])("does not stop retention, which delivers the %s of unchanged entries", async (form) => {
    const { company, copy, db } = await startCleaningHub(form);
    await sell(db, 2, OLD);
    await copy();
    await company.query(`${DELETE}; ${COMPARE}`);
    expect((await copy()).reasons).toEqual(["Deleted"]);
    await sell(db, 2, OLD);
    await copy();
    await company.query(DELETE);
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.order.count()]).toEqual([NOTHING, 0]);
  });

  it("does not expire before the bridge has obeyed the decision to follow", async () => {
    const { company, copy, db, decide } = await startCleaningHub();
    await sell(db, 2, OLD);
    await copy();
    await company.query(`${DELETE}; ${COMPARE}`);
    await copy();
    await decide("follow");
    await expect(db.runRetention({ includeRecent: true })).rejects.toThrow("Deleted:");
    expect(await copy()).toEqual({ notes: [0], lines: 2, reasons: [] });
  });

  it("is not reported if the change feed repeats its unchanged entry", async () => {
    const { column, company, copy, db } = await startSingleHub(server);
    const [position] = await column("select position from bridge_position");
    await sell(db);
    await copy();
    await company.query(`${DELETE}; update bridge_position set position = '${position}'`);
    expect(await copy()).toEqual(NOTHING);
  });

  it("does not stop retention after the purge of a removed value", async () => {
    const { company, copy, db } = await startCleaningHub();
    const order = await sell(db, 0, OLD);
    await db.kinds.order.modify(order, { remark: REMOVE, tags: { add: [1, 2] } });
    await db.kinds.order.modify(order, { tags: { remove: [1] } });
    await db.delete(await sell(db, 0));
    await copy();
    await company.query(DELETE);
    await db.setHistory({ enabled: false });
    db.adjust({ changelogMaxAgeMs: 1_000 });
    await expect
      .poll(() => outcomeOf(db.purge()).then(() => db.status().totals.tombstones), { timeout: 10_000 })
      .toBe(0);
    expect(await copy()).toEqual(NOTHING);
    await db.runRetention({ includeRecent: true });
    expect([await copy(), await db.kinds.order.count()]).toEqual([NOTHING, 0]);
  });

  it("needs no decision once its entry is deleted too", async () => {
    const { company, copy, db } = await startSingleHub(server);
    const order = await sell(db);
    await copy();
    await company.query(`${DELETE}; ${COMPARE}`);
    await copy();
    await db.delete(order);
    expect(await copy()).toEqual(NOTHING);
  });

  it.for(["rows", "copies"])(
    "needs no decision if it was archived, and retention delivers the %s again",
    async (form) => {
      let passes = 0;
      const { company, copy, db } = await startSingleHub(server, ({ archive }) => async (rows) => {
        await archive(form === "rows" ? rows : rows.map((row) => ({ ...row })));
        if (passes++ === 0) throw new Error("Interrupted.");
      });
      await sell(db, 2, OLD);
      await copy();
      await expect(db.runRetention({ includeRecent: true })).rejects.toThrow("Interrupted.");
      await company.query(DELETE);
      await db.runRetention({ includeRecent: true });
      expect([await copy(), await db.kinds.order.count()]).toEqual([NOTHING, 0]);
    },
  );

  it("does not return if the deletion commits during the turn", async () => {
    const { company, copy, db } = await startSingleHub(server);
    const order = await sell(db);
    await copy();
    await db.kinds.order.modify(order, { note: 1 });
    const pool = intercept(company.pool, async (run, text) => {
      if (text.includes("bridge_try")) await company.query(DELETE);
      return run();
    });
    await postgresBridge({ ...MAPPING, pool }).catchUp(db);
    expect(await copy()).toEqual({ ...NOTHING, reasons: ["Deleted"] });
  });
});

describe.skipIf(!server)("a trigger", () => {
  const trigger = (event: string, body: string, table = "orders"): string =>
    `create function guard() returns trigger language plpgsql as 'begin ${body}; end';
     create trigger guard before ${event} on ${table} for each row execute function guard()`;

  it.for([
    ["it is dropped", [1, 2]],
    ["the operator decides", [0, 2]],
  ] as const)("that skips an update sets the entry aside until %s", async ([remedy, notes]) => {
    const { company, copy, db, decide } = await startSingleHub(server);
    const [frozen, other] = [await sell(db, 0), await sell(db, 0)];
    await copy();
    await company.query(trigger("update", `if old.uuid = ''${frozen}'' then return null; end if; return new`));
    await db.kinds.order.modify(frozen, { note: 1 });
    await db.kinds.order.modify(other, { note: 2 });
    expect(await copy()).toEqual({ notes: [0, 2], lines: 0, reasons: ["A"] });
    await (remedy === "it is dropped" ? company.query("drop trigger guard on orders") : decide("keep"));
    expect(await copy()).toEqual({ notes, lines: 0, reasons: [] });
    await company.query(COMPARE);
    expect(await copy()).toEqual({ notes, lines: 0, reasons: [] });
  });

  it("that skips an update is noticed on a single partition", async () => {
    const { company, copy, db } = await startSingleHub(server);
    await company.query(`drop table lines;
      create table lines (order_uuid uuid, cents integer, uuid uuid) partition by list (cents);
      create table rest partition of lines default; grant all on lines to bridge;
      ${trigger("update", "return null", "rest")}`);
    await sell(db, 1);
    await copy();
    for (const { uuid } of (await db.kinds.line.query()).entries) await db.kinds.line.modify(uuid, { cents: 1 });
    expect((await copy()).reasons).toEqual(["A"]);
  });

  it.for([
    ["drops the whole edit", "return old", { note: 1 }, ["A"]],
    ["adjusts the edit", "new.note = 9; return new", { note: 1 }, []],
    ["has adjusted an earlier edit", "new.total = 9; return new", { placedAt: new Date() }, []],
  ] as const)("that %s sets the entry aside only if a new value is lost", async ([, body, edit, reasons]) => {
    const { company, copy, db } = await startSingleHub(server);
    await company.query(
      trigger("insert or update", `if tg_op = ''INSERT'' then new.total = 9; return new; end if; ${body}`),
    );
    const order = await sell(db, 0);
    await copy();
    await db.kinds.order.modify(order, edit);
    expect((await copy()).reasons).toEqual(reasons);
  });

  it("that skips the update of the archive stops retention", async () => {
    const { company, copy, db } = await startSingleHub(server);
    const order = await sell(db, 0, OLD);
    await copy();
    await company.query(trigger("update", "return null"));
    await db.kinds.order.modify(order, { note: 1 });
    await expect(db.runRetention({ includeRecent: true })).rejects.toThrow("skipped the update");
    expect(await db.kinds.order.count()).toBe(1);
  });

  it("that freezes the rows does not stop the retention of unchanged entries", async () => {
    const { company, copy, db } = await startSingleHub(server);
    await sell(db, 0, OLD);
    await copy();
    await company.query(`update orders set note = 7; ${trigger("update", "return null")}; ${COMPARE}`);
    expect(await copy()).toEqual({ notes: [7], lines: 0, reasons: [] });
    await db.runRetention({ includeRecent: true });
    expect(await db.kinds.order.count()).toBe(0);
  });

  it("that skips updates and deletions lets the operator keep the row of a deleted entry", async () => {
    const { company, copy, db, decide } = await startSingleHub(server);
    const order = await sell(db);
    await copy();
    await company.query(trigger("update or delete", "return null"));
    await db.delete(order);
    await copy();
    await decide("keep");
    expect(await copy()).toEqual({ notes: [0], lines: 2, reasons: [] });
  });

  it("that suppresses the redundant update of an adjusted row sets nothing aside", async () => {
    const { company, copy, db } = await startSingleHub(server);
    await company.query(`${trigger("update", "new.note := least(new.note, 5); return new")};
      create trigger z before update on orders for each row execute function suppress_redundant_updates_trigger()`);
    const order = await sell(db, 0);
    for (const note of [0, 8, 9]) {
      await db.kinds.order.modify(order, { note });
      expect(await copy()).toEqual({ notes: [Math.min(note, 5)], lines: 0, reasons: [] });
    }
  });

  it.for([
    ["adjusts a value", "new.note := least(new.note, 5); return new", 5],
    [
      "applies the update itself",
      "if pg_trigger_depth() > 1 then return new; end if; update orders set note = new.note; return null",
      9,
    ],
  ] as const)("that %s sets nothing aside, even in a full comparison", async ([, body, note]) => {
    const { company, copy, db } = await startSingleHub(server);
    const order = await sell(db, 0);
    await copy();
    await company.query(trigger("update", body));
    await db.kinds.order.modify(order, { note: 9 });
    await copy();
    await company.query(COMPARE);
    expect(await copy()).toEqual({ notes: [note], lines: 0, reasons: [] });
  });

  it.for([
    ["skips", "null", { notes: [0], lines: 0, reasons: ["A"] }],
    ["softens", "update orders set note = 9 where id = old.id", { notes: [9], lines: 0, reasons: [] }],
  ] as const)("that %s the deletion of a row without children has one outcome", async ([, statement, outcome]) => {
    const { company, copy, db, decide } = await startSingleHub(server);
    const order = await sell(db, 0);
    await copy();
    await company.query(trigger("delete", `${statement}; return null`));
    await db.delete(order);
    expect(await copy()).toEqual(outcome);
    await decide("keep");
    expect(await copy()).toEqual({ ...outcome, reasons: [] });
  });
});
