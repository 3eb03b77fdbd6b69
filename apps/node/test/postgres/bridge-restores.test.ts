// Checks that no row goes back to an older version, and that an operator can end each doubt.
import { Readable } from "node:stream";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { KEEP_MS, MAPPING, type Node, openDevices, startCluster } from "./ledger/cluster.js";
import { Company } from "./ledger/company.js";
import { sell, startSingleHub } from "./ledger/single-hub.js";
import { concordat, postgresBridge, startOrderServer } from "./order-database.js";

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

  it.for([
    [89, []],
    [91, [0]],
  ] as const)("inserts a cancelled order again only if the bridge has forgotten it: %i days", async ([days, notes]) => {
    const { backUp, company, copy, db } = await startSingleHub(server);
    const order = await sell(db);
    const restore = await backUp();
    await db.delete(order);
    await copy();
    await company.query(`update bridge_rows set created = created || '{"deletedMs": ${Date.now() - days * 86_400_000}}';
      update bridge_position set view_checks = view_checks || '{"maintainedAtMs": 0}'`);
    await restore();
    expect((await copy()).notes).toEqual(notes);
  });

  it.for([
    ["a confirmed edit", 2, false],
    ["an edit that was later undone", 0, false],
    ["an edit whose response was lost", 2, true],
  ] as const)("does not take the resend of %s for a new version", async ([, last, isUnanswered]) => {
    const { backUp, column, copy, db } = await startSingleHub(server);
    const { devices, network } = await openDevices(db);
    const [first, second] = devices;
    const sync = async (device: typeof first): Promise<void> => {
      network.skippedMs += 60_000;
      await device.sync().catch(() => undefined);
    };
    const restore = await backUp();
    const order = await first.kinds.order.create({ area: "web", note: 0 });
    await first.sync();
    const restoreOrder = last === 0 ? await backUp() : restore;
    await first.kinds.order.modify(order, { note: 1 });
    network.losesResponses = isUnanswered;
    await sync(first);
    network.losesResponses = false;
    await second.sync();
    await second.kinds.order.modify(order, { note: last });
    await second.sync();
    await copy();
    await restoreOrder();
    await copy();
    const resend = (device: typeof first) => async () => {
      await sync(device);
      return (await db.kinds.order.get(order))?.attributes.note;
    };
    await expect.poll(resend(first)).toBe(1);
    expect(await copy()).toMatchObject({ notes: [last], reasons: ["Outdated"] });
    if (isUnanswered) return;
    await expect.poll(resend(second)).toBe(last);
    expect([(await copy()).reasons, await column("select operation from audit")]).toEqual([[], ["INSERT"]]);
  });
});

it.skipIf(!server)("copies the edits that follow a correction of the clock", async () => {
  const { copy, db, time } = await startSingleHub(server);
  const partner = await concordat.openReplica({ storage: concordat.memoryStorage() });
  onTestFinished(() => partner.close());
  const { serverUuid } = db;
  time.aheadMs = 3_600_000;
  const order = await sell(db);
  await db.kinds.order.modify(order, { note: 1 });
  await copy();
  time.aheadMs = 0;
  await db.kinds.order.modify(order, { note: 2 });
  concordat.connect(db, partner);
  await expect.poll(() => db.serverUuid).not.toBe(serverUuid);
  expect(await copy()).toEqual({ notes: [2], lines: 2, reasons: [] });
});

describe.skipIf(!server)("a lost hub's deletion that only a site returns", () => {
  it.for([
    { isCopied: true, decision: "follow", rows: 0 },
    { isCopied: true, decision: "keep", rows: 3 },
    { isCopied: false, decision: "follow", rows: 0 },
    { isCopied: false, decision: "keep", rows: 3 },
  ])("is set aside until the operator decides: %o", async ({ decision, isCopied, rows }) => {
    const company = await Company.start(server as PostgresServer);
    const bridge = postgresBridge({ ...MAPPING, pool: company.pool });
    const { hub, second, site } = await startCluster(bridge.archive);
    await second.close();
    const backUp = () => Readable.from(hub.backup()).toArray();
    const empty = await backUp();
    const order = await sell(hub, 2, { area: "north", placedAt: new Date(Date.now() - 2 * KEEP_MS) });
    const stateOn = (node: Node) => async () => {
      for (const one of [hub, site]) one.pullNow();
      return (await node.lookup(order)).kind;
    };
    await expect.poll(stateOn(site)).toBe("live");
    if (isCopied) await bridge.catchUp(hub);
    const backup = isCopied ? await backUp() : empty;
    await hub.delete(order);
    await expect.poll(stateOn(site)).toBe("tombstone");
    const { partners } = site.status();
    for (const { origin } of partners) await site.pausePartner(origin);
    await hub.restore({ backup: Readable.from(backup), discardLocalChanges: true });
    await bridge.catchUp(hub);
    for (const { origin } of partners) await site.resumePartner(origin);
    await expect.poll(stateOn(hub)).toBe("tombstone");
    await bridge.catchUp(hub);

    const [held] = await company.query<{ error: string }>("select error from bridge_rejected where kind = 'order'");
    expect(held?.error).toMatch(new RegExp(`^Incomplete: .*'${decision}'`));
    await company.query(String(held?.error.match(new RegExp(`select [^;]*'${decision}'\\);`))));
    await bridge.catchUp(hub);
    expect(await company.query("select from orders union all select from lines")).toHaveLength(rows);
    expect(await company.query("table bridge_rejected")).toEqual([]);
  });
});
