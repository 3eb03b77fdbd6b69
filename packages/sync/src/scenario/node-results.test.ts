// Tests that a program gets the same results from a client as from a node.
import { type Client, memoryClientStorage, openClient } from "@concordat/client";
import { defineKinds, openReplica, testClock, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { createSync, type SyncOptions } from "../index.js";
import { DAY_MS } from "../testing/sync-world.js";

const area = { type: "string", index: true, fixed: false } as const;
const kinds = defineKinds({
  order: { area, code: { type: "string", uniqueWith: ["area"] } },
  line: { area, order: { reference: "order", belongs: "cascade" }, text: { type: "string" } },
  visit: { area, at: { type: "date", required: true, ordered: true } },
});

type Db = Pick<Client<typeof kinds>, "kinds" | "transact">;

const open = async (options: Pick<SyncOptions<typeof kinds>, "windows"> = {}) => {
  const [clock, storage, areas] = [testClock(), memoryClientStorage(), ["north", "south"]];
  const node = await openReplica({ storage: memoryStorage(), kinds, clock });
  const route = createSync(node, {
    rightsOf: () => ({ user: "ann", reads: areas, writes: areas, kinds: ["order", "line", "visit"] }),
    onRejection: () => undefined,
    ...options,
  });
  const openTab = async () => {
    const fetch = (url: string, init: RequestInit) => route(new Request(url, init));
    const tab = await openClient({ url: "http://localhost/sync", user: "ann", kinds, storage, autoSync: false, fetch });
    onTestFinished(() => tab.close());
    return tab;
  };
  onTestFinished(() => node.close());
  return { clock, db: await openTab(), node: node as unknown as Db, openTab };
};

/** Returns the texts of all lines by time of creation, and as the orders include them. */
const readLines = async ({ kinds: { line, order } }: Db): Promise<string[]> => {
  const sorted = (await line.query({ orderBy: { meta: "createdAt" } })).entries;
  const included = (await order.query({ include: { "line.order": true } })).entries.flatMap(
    (one) => one.included["line.order"],
  );
  return [sorted, included].map((lines) => lines.map(({ attributes }) => attributes.text).join(""));
};

test("the entries of a transaction keep their order, including those from newUuid", async () => {
  const { db, node } = await open();
  await db.transact(async ({ kinds }) => {
    const order = await kinds.order.create({ area: "north" });
    for (const text of "abcdefgh")
      await kinds.line.create({ order, text }, "ace".includes(text) ? { uuid: db.newUuid() } : {});
  });
  const unsent = await readLines(db);
  await db.sync();
  expect([...unsent, ...(await readLines(db)), ...(await readLines(node))]).toEqual(Array(6).fill("abcdefgh"));
});

test("the entries that other tabs add in retries follow the rejected entries", async () => {
  const { db, node, openTab } = await open();
  const taken = await node.kinds.order.create({ area: "north", code: "1" });
  const { result: order } = await db.transact(async ({ kinds }) => {
    const order = await kinds.order.create({ area: "north", code: "1" });
    await kinds.line.create({ order, text: "a" });
    return order;
  });
  for (const text of "bcdefgh") {
    await db.sync();
    const tab = await openTab();
    await tab.retry(tab.status().rejected[0]?.id as string, (tx) => tx.kinds.line.create({ order, text }));
  }
  await node.kinds.order.delete(taken);
  await db.sync();
  expect(await readLines(node)).toEqual(["abcdefgh", "abcdefgh"]);
});

type Places = Readonly<Record<"north" | "south" | "child", Uuid>>;

const AREA_WRITES: Readonly<Record<string, (kinds: Db["kinds"], places: Places) => Promise<unknown>>> = {
  "creates a child in another area": ({ line }, { south }) => line.create({ area: "north", order: south }),
  "creates a child in its parent's area": ({ line }, { south }) => line.create({ area: "south", order: south }),
  "moves a child alone": ({ line }, { child }) => line.modify(child, { area: "south" }),
  "moves a child to its new parent": ({ line }, { child, south }) =>
    line.modify(child, { area: "south", order: south }),
  "repeats the area of a child": ({ line }, { child }) => line.modify(child, { area: "north", text: "b" }),
  "repeats the area of a child with a new parent": ({ line }, { child, south }) =>
    line.modify(child, { area: "north", order: south }),
  "moves a child before its parent": async ({ line, order }, { child, north }) => {
    await line.modify(child, { area: "south" });
    await order.modify(north, { area: "south" });
  },
  "names the area of a child, and then moves its parent": async ({ line, order }, { north }) => {
    await line.create({ area: "north", order: north });
    await order.modify(north, { area: "south" });
  },
};

test.for(Object.entries(AREA_WRITES))("a client agrees with a node about a write that %s", async ([, write]) => {
  const run = async (side: "db" | "node") => {
    const all = await open();
    const { line, order } = all.node.kinds;
    const [north, south] = [await order.create({ area: "north" }), await order.create({ area: "south" })];
    const places = { north, south, child: await line.create({ order: north }) };
    await all.db.sync();
    const { code } = Object(
      await all[side].transact((tx) => write(tx.kinds as Db["kinds"], places)).catch((error) => error),
    );
    const readAreas = async ({ kinds }: Db) =>
      (await kinds.line.query()).entries.map((one) => one.attributes.area).sort();
    const visible = await readAreas(all[side]);
    await all.db.sync();
    return { code, visible, stored: await readAreas(all.node), rejected: all.db.status().rejected };
  };
  expect(await run("db")).toEqual(await run("node"));
});

test("a live query that starts after a sign-out delivers an empty result, and ends", async () => {
  const { db } = await open();
  await db.kinds.order.create({ area: "north" });
  const [unread, running] = [db.kinds.order.live(), Array.fromAsync(db.kinds.order.live())];
  await db.close({ erase: true });
  await running;
  for (const results of [unread, db.kinds.order.live()])
    expect(await Array.fromAsync(results)).toMatchObject([{ entries: [] }]);
  expect(await Array.fromAsync(db.kinds.order.liveTotals())).toEqual([await db.kinds.order.totals()]);
});

test("a window follows the clock of the route's replica", async () => {
  const { clock, db, node } = await open({ windows: { visit: { by: "at", keepMs: 7 * DAY_MS } } });
  await node.kinds.visit.create({ area: "north", at: new Date() });
  const counts: number[] = [];
  for (const days of [0, 30]) {
    clock.advance(days * DAY_MS);
    await db.sync();
    counts.push(await db.kinds.visit.count());
  }
  expect(counts).toEqual([1, 0]);
});
