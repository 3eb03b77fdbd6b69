// The situations of the bridge that need devices, a site or a second member. Its own package tests the others.
import { Readable } from "node:stream";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import { afterAll, describe, expect, it } from "vitest";
import { sell, startSingleHub } from "../../../../packages/postgres-bridge/test/databases/single-hub.js";
import { BUILT_LIBRARY, KEEP_MS, MAPPING, type Node, openDevices, startCluster } from "./ledger/cluster.js";
import { Company, postgresBridge, startOrderServer } from "./order-database.js";

const server = await startOrderServer();
afterAll(() => server?.stop());

const startHub = () => startSingleHub(server, undefined, BUILT_LIBRARY);

describe.skipIf(!server)("the bridge", () => {
  it("sets every deletion aside while another member has the retention rule", async () => {
    const { bridge, copy } = await startHub();
    const { hub, second } = await startCluster(bridge.archive);
    await bridge.takeOver(second);
    await expect.poll(() => bridge.status(second)).toMatchObject({ problems: [{ code: "bridge-misconfigured" }] });
    const order = await sell(second);
    await copy(second);
    await second.delete(order);
    expect(await copy(second)).toEqual({ notes: [0], lines: 2, reasons: ["Expired"] });
    await bridge.takeOver(hub);
    await expect.poll(() => copy(hub)).toEqual({ notes: [], lines: 0, reasons: [] });
  });

  it.for([
    ["a confirmed edit", 2, false],
    ["an edit that was later undone", 0, false],
    ["an edit whose response was lost", 2, true],
  ] as const)("does not take the resend of %s for a new version", async ([, last, isUnanswered]) => {
    const { backUp, column, copy, db } = await startHub();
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

describe.skipIf(!server)("a device that keeps working across a restore", () => {
  it.for([
    ["the order", false],
    ["only the edits", true],
  ] as const)("brings the row up to date without a decision, if the backup lacks %s", async ([, hasOrder]) => {
    const { backUp, column, copy, db } = await startHub();
    const { devices, network } = await openDevices(db);
    const [first, second] = devices;
    const sync = (device: typeof first) => async (): Promise<number> => {
      network.skippedMs += 60_000;
      await device.sync().catch(() => undefined);
      return device.status().unsent;
    };
    let restore = await backUp();
    const order = await first.kinds.order.create({ area: "web", note: 0, paid: 1, tags: [1, 2] });
    await first.sync();
    if (hasOrder) restore = await backUp();
    await first.kinds.order.modify(order, { paid: { increment: 5 }, tags: { add: [3], remove: [1] } });
    for (const device of devices) await device.sync();
    await second.kinds.order.modify(order, { paid: { increment: 10 }, tags: { add: [4] } });
    await second.sync();
    await copy();
    await restore();

    await first.kinds.order.modify(order, { note: 1, paid: { increment: 2 }, tags: { add: [5] } });
    await expect.poll(sync(first)).toBe(0);
    expect(await copy()).toMatchObject({ notes: [0], reasons: ["Outdated"] });
    await second.kinds.order.modify(order, { paid: { increment: 20 }, tags: { remove: [4] } });
    await expect.poll(sync(second)).toBe(0);
    expect(await copy()).toMatchObject({ notes: [1], reasons: [] });
    expect(await column("select paid, tags from orders")).toEqual([38, [2, 3, 5]]);
  });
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
