// Restores a running hub on PostgreSQL while four shops and a till keep selling, and their streams share commits. A
// manager's phone waits in a long poll. Since the backup, the phone has changed its subscriptions, a shop's counter and
// a group with 3,000 members. A second full node has been offline for weeks, with an addition to that group which the
// hub has removed. The second node returns either before the restore or after it.

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { KindReplica, Log, Uuid } from "@concordat/concordat";
import type * as Client from "@concordat/concordat/client";
import type * as Http from "@concordat/concordat/http";
import type * as Postgres from "@concordat/concordat/postgres";
import { outcomeOf } from "@concordat/replica/internal";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { afterAll, expect, it, onTestFinished } from "vitest";
import { freePort } from "../testing/free-port.js";
import { concordat, importDependency } from "./order-database.js";

const { memoryClientStorage, openClient }: typeof Client = await importDependency("concordat/client");
const { createSync }: typeof Http = await importDependency("concordat/http");
const { postgresStorage }: typeof Postgres = await importDependency("concordat/postgres");
const { defineKinds, memoryStorage, openReplica, serve, systemClock } = concordat;

const server = await startPostgres({ fsync: false });
afterAll(() => server?.stop());

const SHOPS = ["north", "east", "south", "west"];
const MEMBER_COUNT = 3_000;
/** Longer than twice the default `changelogMaxAgeMs`, so the hub purges the removal meanwhile. */
const OUTAGE_MS = 15 * 86_400_000;

const area = { type: "string", required: true, index: true, fixed: true } as const;
const KINDS = defineKinds({
  person: { area },
  group: { area, members: { merge: "set", reference: "person" } },
  drawer: { area, sales: { merge: "counter", default: 0 }, refunds: { merge: "counter", default: 0 } },
  sale: { area },
  view: { area, entry: { type: "string", required: true } },
});

type Node = KindReplica<typeof KINDS>;
type Device = Client.Client<typeof KINDS>;

/** Starts the hub, its sites and the second full node. The nodes share a clock that the test can advance. */
const startCluster = async (url: string) => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-busy-"));
  onTestFinished(() => rm(directory, { recursive: true, maxRetries: 3 }));
  const time = { aheadMs: 0 };
  const clock = {
    ...systemClock,
    wallMicros: () => systemClock.wallMicros() + 1_000 * time.aheadMs,
    monotonicMs: () => systemClock.monotonicMs() + time.aheadMs,
  };
  const commits = { shared: 0 };
  const observe = (event: string): void => {
    if (event === "commit_shared") commits.shared += 1;
  };
  const log: Log = { debug: observe, info: observe, warn: observe, error: observe };
  const open = async (storage = memoryStorage()): Promise<Node> => {
    const db = await openReplica({ storage, kinds: KINDS, area: "area", clock, log });
    onTestFinished(() => db.close());
    return db;
  };
  const link = (db: Node, name: string, port?: number) =>
    serve(db, { directory: join(directory, name), origin: port ? `repl://127.0.0.1:${port}` : undefined });

  const hub = await open(postgresStorage(url));
  const { members } = await link(hub, "hub", await freePort());
  const sites = new Map<string, Node>();
  for (const name of SHOPS) {
    const site = await open();
    await (await link(site, name)).members.join(await members.invite({ name, reads: ["all", name], writes: [name] }));
    sites.set(name, site);
  }
  const [second, port] = [await open(), await freePort()];
  const connectSecond = () => link(second, "second", port);
  const network = await connectSecond();
  await network.members.join(await members.invite());
  return { hub, second, sites, time, clock, commits, connectSecond, disconnectSecond: () => network.close() };
};

type Cluster = Awaited<ReturnType<typeof startCluster>>;

/** Opens the till and the phone at the hub. The phone receives only its views, and the entries that they name. */
const openDevices = async ({ hub, clock }: Cluster, reports: unknown[]) => {
  const onDemand = ["all", "office", ...SHOPS];
  const route = createSync(hub, {
    rightsOf: ({ url }) =>
      url.endsWith("till")
        ? { user: "till", reads: ["web"], writes: ["web"], kinds: ["drawer", "sale"] }
        : {
            user: "phone",
            reads: ["phone"],
            writes: ["phone"],
            kinds: ["view"],
            grants: [
              { reads: onDemand, writes: onDemand, kinds: ["group", "person", "drawer", "sale"], onDemand: true },
            ],
          },
    subscriptionsOf: async ({ user }) =>
      (await hub.kinds.view.query({ where: { area: user } })).entries.map(({ attributes }) => attributes.entry),
    // By default, the route would wait 30 seconds for the writes that no other node has.
    replicationTimeoutMs: 500,
    clock,
    onRejection: (rejection) => reports.push(rejection),
    onError: (error) => reports.push(error),
  });
  const longPolls = { till: 0, phone: 0 };
  const open = async (user: "till" | "phone"): Promise<Device> => {
    const fetch = async (url: string, init?: RequestInit): Promise<Response> => {
      const polls = JSON.parse(String(init?.body)).waitMs > 0 ? 1 : 0;
      longPolls[user] += polls;
      return route(new Request(url, init)).finally(() => {
        longPolls[user] -= polls;
      });
    };
    const url = `http://localhost/sync?${user}`;
    const device = await openClient({ url, user, kinds: KINDS, storage: memoryClientStorage(), fetch });
    onTestFinished(() => device.close());
    await device.sync();
    return device;
  };
  return { till: await open("till"), phone: await open("phone"), longPolls };
};

/** Lets the shops and the till sell. `salesOf` returns the sales that an area's seller has been told are saved. */
const startSelling = ({ hub, sites, commits }: Cluster, till: Device, drawerOf: (area: string) => Uuid) => {
  const sales: { area: string; uuid: Uuid }[] = [];
  const sell = async (seller: Node | Device, area: string): Promise<Uuid> => {
    const { result: uuid } = await (seller as Node).transact(async ({ kinds }) => {
      await kinds.drawer.modify(drawerOf(area), { sales: { increment: 1 } });
      return kinds.sale.create({ area });
    });
    sales.push({ area, uuid });
    return uuid;
  };
  const sellAtOnce = async (): Promise<void> => {
    await sell(till, "web");
    const sold = await Promise.all([...sites].map(([name, site]) => sell(site, name)));
    await expect.poll(() => hub.getMany(sold)).not.toContain(undefined);
  };
  return {
    salesOf: (area: string): Uuid[] => sales.filter((sale) => sale.area === area).map(({ uuid }) => uuid),
    sellAtOnce,
    /** Sells until the hub has applied the sales of several shops in one commit. */
    trade: async (): Promise<void> => {
      const { shared } = commits;
      await expect.poll(() => sellAtOnce().then(() => commits.shared)).toBeGreaterThan(shared);
    },
    whileSelling: async <T>(work: Promise<T>): Promise<T> => {
      let isBusy = true;
      const keepSelling = async (): Promise<void> => {
        while (isBusy) await sellAtOnce();
      };
      const finished = work.finally(() => {
        isBusy = false;
      });
      return (await Promise.all([finished, keepSelling()]))[0];
    },
  };
};

/** Waits until every node has the writes of every other node. */
const converge = async (nodes: readonly Node[]): Promise<void> => {
  for (const token of nodes.map((node) => node.token()))
    for (const node of nodes) expect(await node.waitFor(token, { timeoutMs: 100_000 })).toMatchObject({ kind: "seen" });
};

/** Accepts the hub's own lost changes, which the sites send back, as the checklist for restores advises. */
const acceptWaitingWrites = async (hub: Node): Promise<void> => {
  const acceptNext = async (): Promise<boolean> => {
    const waiting = (await hub.conflicts()).conflicts.find(({ kind }) => kind === "waiting");
    if (waiting) await hub.resolveConflict(waiting.id, { action: "keep-loser" });
    return waiting !== undefined;
  };
  await expect.poll(acceptNext).toBe(false);
};

const listUuids = async (reader: Node | Device, kind: keyof typeof KINDS): Promise<Uuid[]> => {
  const source: { query(): Promise<{ entries: readonly { uuid: Uuid }[] }> } = reader.kinds[kind];
  return (await source.query()).entries.map(({ uuid }) => uuid).sort();
};

it.for(["before", "after"])(
  "a restore of a busy hub loses and repeats nothing if the second full node returns %s it",
  async (moment, { skip }) => {
    if (!server) return skip("PostgreSQL is not installed.");
    const cluster = await startCluster(`${server.url}?schema=returns_${moment}`);
    const { hub, second, sites } = cluster;
    const nodes = [hub, second, ...sites.values()];
    const { result: people } = await hub.transact(({ kinds }) =>
      Promise.all(Array.from({ length: 2 + MEMBER_COUNT }, () => kinds.person.create({ area: "office" }))),
    );
    const [dismissed, hired, ...members] = people as [Uuid, Uuid, ...Uuid[]];
    const group = await hub.kinds.group.create({ area: "all", members });
    const drawers = new Map<string, Uuid>();
    for (const area of [...SHOPS, "web"]) drawers.set(area, await hub.kinds.drawer.create({ area }));
    const drawerOf = (area: string): Uuid => drawers.get(area) as Uuid;
    await converge(nodes);

    // The hub removes a member whose addition has not arrived yet. The purge keeps a trace of that removal.
    await cluster.disconnectSecond();
    await second.kinds.group.modify(group, { members: { add: [dismissed] } });
    cluster.time.aheadMs += 1_000;
    await hub.kinds.group.modify(group, { members: { remove: [dismissed] } });
    cluster.time.aheadMs += OUTAGE_MS;
    await outcomeOf(hub.purge());

    const reports: unknown[] = [];
    const { till, phone, longPolls } = await openDevices(cluster, reports);
    const { salesOf, sellAtOnce, trade, whileSelling } = startSelling(cluster, till, drawerOf);
    const subscribe = async (entry: Uuid): Promise<Uuid> => {
      const view = await phone.kinds.view.create({ area: "phone", entry });
      await phone.sync();
      return view;
    };

    await trade();
    for (const entry of [group, drawerOf("north")]) await subscribe(entry);
    const oldView = await subscribe(salesOf("east")[0] as Uuid);
    const backup = await whileSelling(Readable.from(hub.backup()).toArray());

    if (moment === "before") await cluster.connectSecond();
    await trade();
    const newSale = salesOf("south").at(-1) as Uuid;
    await subscribe(newSale);
    await phone.kinds.view.delete(oldView);
    await phone.kinds.drawer.modify(drawerOf("north"), { refunds: { increment: 1 } });
    await phone.kinds.group.modify(group, { members: { add: [hired], remove: members.slice(0, 10) } });
    await phone.sync();
    await trade();

    await till.sync();
    await expect.poll(() => longPolls).toEqual({ till: 1, phone: 1 });
    const outcome = await whileSelling(hub.restore({ backup: Readable.from(backup), discardLocalChanges: true }));
    expect(outcome).toMatchObject({ kind: "restored" });
    await outcomeOf(hub.purge());
    if (moment === "after") {
      await sellAtOnce();
      await acceptWaitingWrites(hub);
      await trade();
      await cluster.connectSecond();
    }
    await trade();

    const expected = {
      members: [...members.slice(10), hired].sort(),
      drawer: (area: string) => ({ area, sales: salesOf(area).length, refunds: area === "north" ? 1 : 0 }),
      sales: (areas: readonly string[]) => areas.flatMap(salesOf).sort(),
    };
    const readMembers = async (reader: Node | Device) =>
      [...((await reader.kinds.group.get(group))?.attributes.members ?? [])].sort();
    const readDrawer = async (reader: Node | Device, area: string) =>
      (await reader.kinds.drawer.get(drawerOf(area)))?.attributes;
    // Nobody has called `sync()` since the restore, so the devices must resend their writes automatically.
    await expect.poll(() => till.status().unsent + phone.status().unsent).toBe(0);
    await expect.poll(() => listUuids(hub, "sale")).toEqual(expected.sales([...SHOPS, "web"]));
    await expect.poll(() => hub.kinds.view.count({ entry: newSale })).toBe(1);
    await expect.poll(() => phone.status().unsent).toBe(0);
    await converge(nodes);
    for (const device of [till, phone]) await device.sync();

    const holdings: [Node | Device, string[]][] = [
      [hub, [...SHOPS, "web"]],
      [second, [...SHOPS, "web"]],
      [till, ["web"]],
      ...[...sites].map(([name, site]): [Node, string[]] => [site, [name]]),
    ];
    for (const [reader, areas] of holdings) {
      expect(await listUuids(reader, "sale")).toEqual(expected.sales(areas));
      for (const area of areas) expect(await readDrawer(reader, area)).toEqual(expected.drawer(area));
    }
    for (const reader of [...nodes, phone]) expect(await readMembers(reader)).toEqual(expected.members);
    expect(await readDrawer(phone, "north")).toEqual(expected.drawer("north"));
    const held = await Promise.all(
      (["person", "group", "drawer", "sale"] as const).map((kind) => listUuids(phone, kind)),
    );
    expect(held).toEqual([[], [group], [drawerOf("north")], [newSale]]);
    expect(await listUuids(phone, "view")).toEqual(await listUuids(hub, "view"));

    for (const device of [till, phone]) reports.push(...device.status().rejected);
    for (const node of nodes) {
      // The late addition matches the trace of its removal, so it is withheld and listed.
      expect((await node.conflicts()).conflicts).toMatchObject([{ uuid: group, losers: [{ value: dismissed }] }]);
      reports.push(...(node.status().losses ?? []), ...(await node.verify()).problems);
    }
    expect(reports).toEqual([]);
  },
);
