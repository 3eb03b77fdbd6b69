// Restores a hub while resent writes, moved entries, compact counters and the bridge all concern the same two orders.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { KindReplica, Uuid } from "@concordat/concordat";
import type * as Client from "@concordat/concordat/client";
import type * as Http from "@concordat/concordat/http";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { freePort } from "../testing/free-port.js";
import { KINDS as LEDGER_KINDS, MAPPING } from "./ledger/cluster.js";
import { Company, concordat, importDependency, postgresBridge, startOrderServer } from "./order-database.js";

const { memoryClientStorage, openClient }: typeof Client = await importDependency("concordat/client");
const { createSync }: typeof Http = await importDependency("concordat/http");
const { defineKinds, memoryStorage, openReplica, serve } = concordat;

const server = await startOrderServer();
afterAll(() => server?.stop());

const KINDS = defineKinds({
  ...LEDGER_KINDS,
  order: {
    area: { type: "string", index: true, fixed: false },
    note: { type: "integer" },
    total: { merge: "counter", default: 0 },
  },
});

type Node = KindReplica<typeof KINDS>;
type Device = Client.Client<typeof KINDS>;
type Changes = Parameters<Device["kinds"]["order"]["modify"]>[1];

/** Starts a hub with compact counters, and the site of the area "north". */
const startNodes = async (): Promise<{ hub: Node; site: Node }> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-bridge-"));
  onTestFinished(() => rm(directory, { recursive: true, maxRetries: 3 }));
  const start = async (name: string, origin?: string) => {
    const db = await openReplica({ storage: memoryStorage(), kinds: KINDS, area: "area" });
    onTestFinished(() => db.close());
    return { db, members: (await serve(db, { directory: join(directory, name), origin })).members };
  };
  const [hub, site] = [await start("hub", `repl://127.0.0.1:${await freePort()}`), await start("north")];
  const rights = { name: "north", reads: ["all", "north"], writes: ["north"], gives: ["south"] };
  await site.members.join(await hub.members.invite(rights));
  return { hub: hub.db, site: site.db };
};

/** Returns a function that opens a user's device at `node`. The route's warnings and rejections go to `reports`. */
const serveDevices = (node: Node, areas: string[], reports: unknown[]): ((user: string) => Promise<Device>) => {
  const route = createSync(node, {
    rightsOf: ({ url }) => ({
      user: new URL(url).search.slice(1),
      reads: areas,
      writes: areas,
      kinds: ["order", "line", "status"],
    }),
    replicationTimeoutMs: 0,
    onWarning: (warning) => reports.push(warning),
    onRejection: (rejection) => reports.push(rejection),
  });
  return async (user) => {
    const device = await openClient({
      url: `http://localhost/sync?${user}`,
      user,
      kinds: KINDS,
      storage: memoryClientStorage(),
      autoSync: false,
      fetch: (url, init) => route(new Request(url, init)),
    });
    onTestFinished(() => device.close());
    await device.sync();
    return device;
  };
};

const edit = async (device: Device, order: Uuid, changes: Changes): Promise<void> => {
  await device.sync();
  await device.kinds.order.modify(order, changes);
  await device.sync();
  expect(device.status().rejected).toEqual([]);
};

const readOrders = async ({ kinds }: Node | Device): Promise<string[]> => {
  const { entries } = await kinds.order.query();
  return entries.map(({ attributes: { area, note, total } }) => `${area}: note ${note}, total ${total}`).sort();
};

/** Connects the site until both nodes have each other's writes. The nodes replicate at no other time. */
const exchange = async (hub: Node, site: Node): Promise<void> => {
  const { partners } = site.status();
  for (const { origin } of partners) await site.resumePartner(origin);
  for (const [from, to] of [
    [site, hub],
    [hub, site],
    [site, hub],
  ] as const) {
    const marker = await from.create({ area: "north" });
    const hasArrived = async (): Promise<boolean> => {
      to.pullNow();
      return (await to.get(marker)) !== undefined && site.isSent();
    };
    await expect.poll(hasArrived).toBe(true);
  }
  for (const { origin } of partners) await site.pausePartner(origin);
};

it.for([
  ["site", "ann", "bob"],
  ["site", "bob", "ann"],
  ["ann", "site", "bob"],
  ["bob", "site", "ann"],
  ["ann", "bob", "site"],
  ["bob", "ann", "site"],
] as const)("a restore loses nothing and changes no row if %s, %s and %s reconnect", async (turns, { skip }) => {
  if (!server) return skip("PostgreSQL is not installed.");
  const company = await Company.start(server);
  await company.query("alter table orders add column area text");
  const bridge = postgresBridge({
    ...MAPPING,
    pool: company.pool,
    tables: {
      ...MAPPING.tables,
      order: { name: "orders", toColumns: ({ area, note, total }) => ({ area, note, total }) },
    },
  });
  const { hub, site } = await startNodes();
  const copy = async (): Promise<string[]> => {
    await bridge.catchUp(hub);
    const rows = await company.query<{ text: string }>(
      "select format('%s: note %s, total %s', area, note, total) as text from orders order by 1",
    );
    return rows.map(({ text }) => text);
  };
  const leaving = await hub.kinds.order.create({ area: "north", note: 0 });
  const arriving = await hub.kinds.order.create({ area: "south", note: 0 });
  for (const order of [leaving, arriving]) await hub.kinds.line.create({ order, cents: 5 });
  await copy();
  await exchange(hub, site);
  const reports: unknown[] = [];
  const openAtHub = serveDevices(hub, ["north", "south"], reports);
  const office = { ann: await openAtHub("ann"), bob: await openAtHub("bob") };
  const till = await serveDevices(site, ["north"], reports)("till");
  const backup = await Readable.from(hub.backup()).toArray();

  // Each increment has its own digit, so a total shows which increment is missing or has counted twice.
  await till.kinds.line.create({ order: leaving, cents: 7 });
  await edit(till, leaving, { total: { increment: 1 } });
  await exchange(hub, site);
  await edit(office.ann, leaving, { area: "south", total: { increment: 10 } });
  await edit(office.bob, arriving, { area: "north", total: { increment: 1 } });
  await exchange(hub, site);
  await edit(till, arriving, { total: { increment: 10 } });
  await exchange(hub, site);
  for (const order of [leaving, arriving]) {
    await edit(office.ann, order, { note: 1, total: { increment: 100 } });
    await edit(office.bob, order, { note: 0, total: { increment: 1_000 } });
  }
  const orders = ["north: note 0, total 1111", "south: note 0, total 1111"];
  expect(await copy()).toEqual(orders);
  await company.query("truncate audit");

  await hub.restore({ backup: Readable.from(backup), discardLocalChanges: true });
  expect(await copy()).toEqual(orders);
  expect(await company.query("table bridge_rejected")).not.toEqual([]);
  const takeTurn = async (name: (typeof turns)[number]): Promise<void> => {
    if (name === "site") await exchange(hub, site);
    else await office[name].sync().catch((error: unknown) => expect(error).toMatchObject({ code: "server_busy" }));
    expect(await copy(), `after the turn of ${name}`).toEqual(orders);
  };
  const countUnsent = (): number => office.ann.status().unsent + office.bob.status().unsent;
  for (const name of turns) await takeTurn(name);
  // Connected devices resend in the order of their first commits, so alternating edits take several rounds.
  for (let unsent = countUnsent(); unsent > 0; unsent = countUnsent()) {
    for (const name of turns) await takeTurn(name);
    expect(countUnsent(), "each round resends a write").toBeLessThan(unsent);
  }
  await takeTurn("site");
  for (const device of [office.ann, office.bob, till]) await device.sync();
  for (const reader of [hub, office.ann, office.bob]) expect(await readOrders(reader)).toEqual(orders);
  for (const reader of [site, till]) expect(await readOrders(reader)).toEqual(orders.slice(0, 1));
  expect((await hub.kinds.line.query()).entries).toHaveLength(3);
  expect((await site.kinds.line.query()).entries).toMatchObject([{ attributes: { order: arriving } }]);
  // The site has returned writes that the hub had lost, and the hub cannot know that their transactions are whole.
  const { losses = [] } = hub.status();
  expect(losses).toMatchObject([{ cause: "partial-transaction" }]);
  for (const { id } of losses) await hub.acknowledgeLoss(id);
  for (const node of [hub, site])
    reports.push(
      ...(await node.conflicts()).conflicts,
      ...(node.status().losses ?? []),
      ...(await node.verify()).problems,
    );
  expect(reports).toEqual([]);
  expect(await company.query("select error from bridge_rejected")).toEqual([]);
  expect(await company.query("table audit")).toEqual([]);

  await edit(till, arriving, { note: 2, total: { increment: 10_000 } });
  await edit(office.ann, leaving, { note: 3, total: { increment: 10_000 } });
  await exchange(hub, site);
  expect(await copy()).toEqual(["north: note 2, total 11111", "south: note 3, total 11111"]);
});
