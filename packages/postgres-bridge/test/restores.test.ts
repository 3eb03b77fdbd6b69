// Checks that no row goes back to an older version, and that an operator can end each doubt.

import { connect, openReplica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { startOrderServer } from "./databases/order-database.js";
import { sell, startSingleHub } from "./databases/single-hub.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

/** SQL has the note 2 of an order, and the restored hub has the note 0. */
const startWithLostEdit = async () => {
  const hub = await startSingleHub(server);
  const order = await sell(hub.db);
  const restore = await hub.backUp();
  await hub.db.kinds.order.modify(order, { note: 2 });
  await hub.copy();
  await restore();
  return { ...hub, order };
};

describe.skipIf(!server)("a restored hub", () => {
  it.for([
    ["keep", [1, 2, 5], 6],
    ["follow", [0, 0], 4],
  ] as const)("changes no row until the operator decides to %s", async ([decision, notes, lines]) => {
    const { backUp, company, copy, db, decide } = await startSingleHub(server);
    const [edited, cancelled, undeleted] = [await sell(db), await sell(db), await sell(db)];
    await db.kinds.order.modify(undeleted, { note: 5 });
    const { transactionId } = await db.transact((tx) => tx.delete(undeleted));
    await copy();
    const restore = await backUp();
    await db.kinds.order.modify(edited, { note: 1 });
    await db.kinds.order.modify(await sell(db), { note: 2 });
    await db.delete(cancelled);
    await db.revert({ transactions: [String(transactionId)] });
    expect(await copy()).toEqual({ notes: [1, 2, 5], lines: 6, reasons: [] });
    await restore();
    expect(await copy()).toEqual({ notes: [1, 2, 5], lines: 6, reasons: ["Missing", "Outdated"] });
    await decide(decision);
    expect(await copy()).toEqual({ notes, lines, reasons: [] });
    await company.query("update bridge_position set position = null");
    expect(await copy()).toEqual({ notes, lines, reasons: [] });
  });

  it("copies a new edit once every lost value has been replaced", async () => {
    const { copy, db, order } = await startWithLostEdit();
    await db.kinds.order.modify(order, { remark: 1 });
    expect(await copy()).toMatchObject({ notes: [2], reasons: ["Outdated"] });
    await db.kinds.order.modify(order, { note: 1 });
    expect(await copy()).toMatchObject({ notes: [1], reasons: [] });
  });

  it("ends the report when the row agrees with the entry", async () => {
    const { company, copy } = await startWithLostEdit();
    expect((await copy()).reasons).toEqual(["Outdated"]);
    await company.query("update orders set note = 0");
    expect((await copy()).reasons).toEqual([]);
  });

  it("does not roll a row back through the archive", async () => {
    const { copy, db, order } = await startWithLostEdit();
    await db.kinds.order.modify(order, { placedAt: new Date(0) });
    await expect(db.runRetention({ includeRecent: true })).rejects.toMatchObject({ code: "retention_failed" });
    expect((await copy()).notes).toEqual([2]);
  });

  it("does not roll back a row whose record is from 1.1", async () => {
    const { company, copy } = await startWithLostEdit();
    await company.query("update bridge_rows set created = created - '{stamps,parent,column,dateMs,keepMs}'::text[]");
    expect(await copy()).toMatchObject({ notes: [2], reasons: ["Outdated"] });
  });

  it("does not insert an order again that was cancelled long ago", async () => {
    const { backUp, company, copy, db } = await startSingleHub(server);
    const order = await sell(db);
    const restore = await backUp();
    await db.delete(order);
    await copy();
    await company.query(`update bridge_rows set created = created || '{"deletedMs": 0}';
      update bridge_position set view_checks = view_checks || '{"maintainedAtMs": 0}'`);
    await restore();
    expect(await copy()).toEqual({ notes: [], lines: 0, reasons: ["Outdated"] });
  });
});

it.skipIf(!server)("copies the edits that follow a correction of the clock", async () => {
  const { copy, db, time } = await startSingleHub(server);
  const partner = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => partner.close());
  const { serverUuid } = db;
  time.aheadMs = 3_600_000;
  const order = await sell(db);
  await db.kinds.order.modify(order, { note: 1 });
  await copy();
  time.aheadMs = 0;
  await db.kinds.order.modify(order, { note: 2 });
  connect(db, partner);
  await expect.poll(() => db.serverUuid).not.toBe(serverUuid);
  expect(await copy()).toEqual({ notes: [2], lines: 2, reasons: [] });
});

it.skipIf(!server)("removes the row of a restored entry that loses to an earlier deletion", async () => {
  const { copy, db } = await startSingleHub(server);
  const partner = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => partner.close());
  const meet = async (): Promise<void> => {
    const link = connect(db, partner);
    await partner.waitFor(db.token());
    await db.waitFor(partner.token());
    await link.disconnect();
  };
  const order = await sell(db, 0);
  await meet();
  await partner.delete(order);
  const { transactionId } = await db.transact((tx) => tx.delete(order));
  expect(await copy()).toMatchObject({ notes: [], reasons: [] });
  await db.revert({ transactions: [String(transactionId)] });
  expect(await copy()).toMatchObject({ notes: [0], reasons: [] });
  await meet();
  expect(await copy()).toMatchObject({ notes: [], reasons: [] });
  await db.resolveConflict(String((await db.conflicts({ uuid: order })).conflicts[0]?.id), { action: "keep-loser" });
  expect(await copy()).toMatchObject({ notes: [0], reasons: [] });
});

it.skipIf(!server).for([
  [1, ["bridge-rows-rejected"]],
  [8, ["bridge-archive-lost"]],
] as const)("reports a restore of PostgreSQL that has lost an order archived %i days ago", async ([days, codes]) => {
  const { bridge, company, copy, db, time } = await startSingleHub(server);
  const listCodes = async () => (await bridge.status(db)).problems.map(({ code }) => code);
  await company.query("create table saved_position as table bridge_position");
  await sell(db, 0, { placedAt: new Date(0) });
  await db.runRetention({ includeRecent: true });
  expect([(await copy()).notes, await listCodes()]).toEqual([[0], []]);
  time.aheadMs = days * 86_400_000;
  await outcomeOf(db.purge());
  await company.query(`delete from orders; delete from bridge_rows;
    delete from bridge_position; insert into bridge_position table saved_position`);
  for (const _ of [1, 2]) await copy();
  expect(await listCodes()).toEqual(codes);
});
