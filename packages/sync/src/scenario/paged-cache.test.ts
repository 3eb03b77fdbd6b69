// Tests what a device reads from its storage, and how long it keeps the entries that it may no longer read.
import { setImmediate } from "node:timers/promises";
import { type ClientStorage, type ClientStore, memoryClientStorage } from "@concordat/client";
import type { KindReplica } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { strictServer } from "../testing/strict-server.js";
import { Device, SyncWorld } from "../testing/sync-world.js";
import { withTinyPages } from "../testing/tiny-pages.js";

const validator = {
  "~standard": { version: 1, vendor: "test", validate: (value: unknown) => ({ value: value as string }) },
} as const;

const kinds = {
  task: {
    area: { type: "string", index: true },
    barcode: { type: validator, index: true },
    name: { type: "string", ordered: true },
    aisle: { type: "integer", indexWith: ["name"] },
    tags: { merge: "set", index: true },
    cents: { type: "integer" },
  },
} as const;

const COUNT = 1_500;

/** With these limits, a tab keeps no entries in memory, so every scan reads the storage. */
const SMALL_LIMITS = {
  pageLength: 1_000,
  keptLengthMax: 0,
  indexedCountMin: 100,
  loadedCountMax: 100,
  batchCount: 16,
  runCount: 100,
  listedCountMax: 100,
};

/** Starts a node with a catalogue that is large enough for stored indexes, and syncs a device. */
const openCatalogue = async (storage: ClientStorage) => {
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const node = (await world.addNode()).db as unknown as KindReplica<typeof kinds>;
  await node.transact(async (tx) => {
    for (let at = 0; at < COUNT; at += 1) {
      const name = `${at === 700 ? "Saffron" : "Tea"} ${1_000 + at}`;
      await tx.kinds.task.create({ area: "north", barcode: `${at}`, name, aisle: at % 9, tags: [`t${at}`], cents: at });
    }
  });
  world.grant("ann", ["north"], { kinds: ["task"] });
  // The given storage counts the entries in its pages, so the device must not encrypt them.
  const device = Object.assign(new Device(world, "ann"), { storage, encryptionKey: undefined });
  await (await device.openTab({ kinds })).sync();
  return { node, open: () => device.openTab({ kinds }) };
};

test("indexed queries, counts and repeated searches read few entries", async () => {
  const [memory, read] = [memoryClientStorage(), { count: 0 }];
  const { node, open } = await openCatalogue({
    open: async (name) => {
      const store = await memory.open(name);
      const counted: ClientStore["read"] = async (...given) => {
        const rows = await store.read(...given);
        for (const text of rows.values()) read.count += text.split('"barcode":').length - 1;
        return rows;
      };
      return { ...store, read: counted, cacheLimits: SMALL_LIMITS };
    },
  });
  const { task } = (await open()).kinds;
  const entriesReadBy = async (call: (of: typeof task) => Promise<unknown>): Promise<number> => {
    read.count = 0;
    expect(await call(task)).toEqual(await call(node.kinds.task as unknown as typeof task));
    return read.count;
  };
  const find = (options: Parameters<typeof task.query>[0]) =>
    entriesReadBy(async (of) => (await of.query(options)).entries.map(({ uuid }) => uuid));

  for (const where of [{}, { aisle: 3 }, { name: { gte: "Tea 2" } }, { tags: "t5" }])
    expect(await entriesReadBy((of) => of.count(where))).toBe(0);
  for (const name of ["aisle", "name", "area"] as const) expect(await entriesReadBy((of) => of.countBy(name))).toBe(0);
  expect(await entriesReadBy((of) => of.min("name"))).toBeLessThan(COUNT / 10);
  expect(await entriesReadBy((of) => of.max("name", { where: { aisle: 4 } }))).toBeLessThan(COUNT / 10);
  expect(await find({ search: "saffron" })).toBeGreaterThanOrEqual(COUNT);
  for (const options of [
    { where: { barcode: "77" } },
    { where: { tags: "t5" } },
    { where: { or: [{ barcode: { in: ["1", "2"] } }, { tags: "t9" }, { name: { startsWith: "Saf" } }] } },
    { where: { aisle: 4 }, orderBy: "name", limit: 5 },
    { orderBy: "name", reverse: true, limit: 5 },
    { orderBy: ["aisle", "name"], limit: 5 },
    {
      orderBy: ["aisle", "name"],
      limit: 5,
      after: (await task.query({ orderBy: ["aisle", "name"], limit: 150 })).next,
    },
    { search: "affr" },
    { search: "tea", orderBy: "name", limit: 5 },
  ] as const)
    expect(await find(options), JSON.stringify(options)).toBeLessThan(COUNT / 10);
  expect(await find({ where: { cents: 7 } })).toBeGreaterThanOrEqual(COUNT);
});

test("totals from an index include unsent writes, defaults, missing values and long strings", async () => {
  const kinds = {
    task: {
      area: { type: "string", index: true },
      name: { type: "string", ordered: true },
      state: { type: "string", default: "open", index: true },
      due: { type: "date", ordered: true },
      cents: { type: "number", ordered: true },
      isDone: { type: "boolean", indexWith: ["name"] },
      tags: { merge: "set", index: true },
    },
  } as const;
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const node = (await world.addNode()).db as unknown as KindReplica<typeof kinds>;
  const taskAt = (at: number) => ({
    area: "north",
    tags: [`t${at % 2}`, "all"],
    ...(at % 5 > 0 && { name: ["", "Café au lait", "a\0b\n", " !"][at % 4], due: new Date(1_000 * (at % 3)) }),
    ...(at % 3 > 0 && { state: `s${at % 4}`, cents: (at % 7) - 2.5, isDone: at % 2 === 0 }),
  });
  await node.transact((tx) => Promise.all(Array.from({ length: 120 }, (_, at) => tx.kinds.task.create(taskAt(at)))));
  world.grant("ann", ["north"], { kinds: ["task"] });
  const tab = await Object.assign(new Device(world, "ann"), { storage: withTinyPages() }).openTab({ kinds });
  await tab.sync();

  type Tasks = Pick<typeof tab.kinds.task, "countBy" | "max" | "min">;
  const totalsOf = async (tasks: Tasks): Promise<unknown[]> => {
    const all: unknown[] = [];
    for (const name of ["name", "state", "due", "cents", "isDone", "tags"] as const)
      all.push([...(await tasks.countBy(name))]);
    for (const name of ["name", "due", "cents"] as const) all.push(await tasks.min(name), await tasks.max(name));
    return all;
  };
  const writes: (() => Promise<unknown>)[] = [
    () => tab.kinds.task.deleteAll({ cents: -2.5 }),
    () => tab.kinds.task.modifyAll({ state: "s1" }, { state: "new", due: new Date(9_000) }),
    () => tab.kinds.task.create({ area: "north", name: `${"z".repeat(300)}b` }),
    () => tab.kinds.task.create({ area: "north", name: `${"z".repeat(300)}a` }),
  ];
  for (const write of writes) {
    await write();
    const unsent = await totalsOf(tab.kinds.task);
    await tab.transact(async (tx) => expect(await totalsOf(tx.kinds.task)).toEqual(unsent));
    await tab.sync();
    const expected = await totalsOf(node.kinds.task as unknown as Tasks);
    expect([unsent, await totalsOf(tab.kinds.task)]).toEqual([expected, expected]);
  }
});

test("a download in many pages reads each cached entry at most about twice", async () => {
  const [memory, read] = [memoryClientStorage(), { count: 0 }];
  const world = new SyncWorld({ replica: { kinds } });
  onTestFinished(() => world.close());
  const node = (await world.addNode()).db as unknown as KindReplica<typeof kinds>;
  const task = { area: "north", cents: 1, barcode: "1".repeat(200) };
  await node.transact((tx) => Promise.all(Array.from({ length: COUNT }, () => tx.kinds.task.create(task))));
  world.grant("ann", ["north"], { kinds: ["task"] });
  const open: ClientStorage["open"] = async (name) => {
    const store = await memory.open(name);
    const counted: ClientStore["read"] = async (...given) => {
      const rows = await store.read(...given);
      for (const text of rows.values()) read.count += text.split('"cents":1').length - 1;
      return rows;
    };
    return {
      ...store,
      read: counted,
      cacheLimits: { ...SMALL_LIMITS, keptLengthMax: 150_000, indexedCountMin: 2 * COUNT },
    };
  };
  // The storage counts the entries in its pages, so the device must not encrypt them.
  const device = Object.assign(new Device(world, "ann"), { storage: { open }, encryptionKey: undefined });
  const tab = await device.openTab({ kinds });
  await tab.sync();

  // The new entries fill many responses.
  await node.kinds.task.modifyAll({ area: "north" }, { cents: 2, name: "Tea ".repeat(1_500) }, { batchSize: 500 });
  read.count = 0;
  await tab.sync();
  expect(read.count / COUNT).toSatisfy((times: number) => times > 0 && times < 2.5);
  expect(await tab.kinds.task.count({ cents: 2 })).toBe(COUNT);
});

test("a tab does not read back the pages that it has just written", async () => {
  const [memory, pageKeys] = [memoryClientStorage(), [] as string[]];
  const { node, open } = await openCatalogue({
    open: async (name) => {
      const store = await memory.open(name);
      const read: ClientStore["read"] = async (...given) => {
        const rows = await store.read(...given);
        pageKeys.push(...[...rows.keys()].filter((key) => key.startsWith("~")));
        return rows;
      };
      return { ...store, read };
    },
  });
  const tab = await open();
  const uuid = await node.kinds.task.create({ area: "north", cents: 1 });
  await tab.sync();
  pageKeys.length = 0;
  expect([(await tab.kinds.task.get(uuid))?.attributes.cents, pageKeys]).toEqual([1, []]);
});

test("an adapter that follows the manual of version 1.5.0 gives right results", async () => {
  const rows = new Map<string, string>();
  const { node, open } = await openCatalogue({
    open: async () => ({
      read: async (keys) => new Map([...rows].filter(([key]) => keys?.includes(key) ?? true)),
      async write(changes, expected) {
        if (rows.get(expected.key) !== expected.value) return false;
        for (const [key, value] of changes) value === undefined ? rows.delete(key) : rows.set(key, value);
        return true;
      },
      close: async () => {},
    }),
  });
  const [db, other] = [await open(), await open()];
  await db.kinds.task.modifyAll({ barcode: "77" }, { name: "Apples" });
  await node.kinds.task.deleteAll({ barcode: "700" });
  await other.sync();
  await db.sync();
  for (const { kinds: own } of [db, other, await open()]) {
    const { entries } = await own.task.query({ orderBy: "name", limit: 2 });
    const names = entries.map(({ attributes }) => attributes.name);
    expect([names, await own.task.count()]).toEqual([["Apples", "Tea 1000"], COUNT - 1]);
  }
});

/** Opens tabs whose timers follow the world's clock. `isStored` returns whether the storage contains a secret. */
const withTimers = (world: SyncWorld, device: Device) => {
  const timers = new Set<{ readonly dueMs: number; readonly resolve: () => void }>();
  const sleep = (ms: number, signal?: AbortSignal) =>
    new Promise<void>((resolve) => {
      timers.add({ dueMs: world.nowMs + ms, resolve });
      signal?.addEventListener("abort", () => resolve());
    });
  const open = () => device.openTab({ ports: { clock: { ...world.clock, sleep }, random: world.random() } });
  const pass = async (ms: number): Promise<void> => {
    for (const endMs = world.nowMs + ms; world.nowMs < endMs; world.nowMs += 1_000) {
      for (const timer of timers) if (timer.dueMs <= world.nowMs && timers.delete(timer)) timer.resolve();
      await setImmediate();
    }
  };
  const isStored = async () => [...(await (await device.openStore()).read())].join().includes("secret");
  return { isStored, open, pass };
};

describe("revoked entries leave the storage", () => {
  const revoke = async () => {
    const { db: first, device, node, world } = await oneDevice(5);
    await first.close();
    for (const code of ["secret 1", "secret 2"]) await node.db.kinds.task.create({ area: "south", title: code, code });
    const { isStored, open, pass } = withTimers(world, device);
    const db = await open();
    await db.sync();
    world.grant("ann", ["north"]);
    await db.sync();
    device.node = undefined;
    expect([await db.kinds.task.count(), await isStored()]).toEqual([5, true]);
    return { db, isStored, open, pass };
  };

  test("within a minute, on an offline device", async () => {
    const { db, isStored, pass } = await revoke();
    await pass(60_000);
    expect([await isStored(), (await db.kinds.task.query()).entries.length]).toEqual([false, 5]);
  });

  test("when a tab opens after that minute", async () => {
    const { db, isStored, open, pass } = await revoke();
    await db.close();
    await pass(60_000);
    await open();
    await expect.poll(isStored).toBe(false);
  });

  test("at once in an erasure", async () => {
    const { db, isStored } = await revoke();
    await db.close({ erase: true });
    expect(await isStored()).toBe(false);
  });
});

describe("a download that is interrupted after its first page", () => {
  /** Changes most tasks, moves one to an area that comes later in the download, and revokes the secret ones. */
  const interrupt = async (revoked: "an area" | "an entry" | "the last entry") => {
    const { db: first, device, ids, node, world } = await oneDevice(12);
    await first.close();
    const { task } = node.db.kinds;
    const areas = ["south", "north", "east"];
    world.grant("ann", areas);
    const secret = await task.create({ area: "south", title: "secret", code: "secret" });
    const moved = await task.create({ area: "south", title: "moved" });
    if (revoked === "an entry") await task.create({ area: "south", title: "kept" });
    if (revoked === "an area") await task.modify(moved, { area: "north" });
    const timed = withTimers(world, device);
    const db = await timed.open();
    await db.sync();
    const count = await db.kinds.task.count();
    for (const uuid of ids) await task.modify(uuid, { status: "changed" });
    await task.modify(moved, { area: "east" });
    if (revoked === "an area") world.grant("ann", areas.slice(1));
    else await task.modify(secret, { area: "west" });
    let requests = 0;
    device.prepare = async (request) => ({ ...request, pageBytes: 2_000 });
    device.faultOf = () => (requests++ > 0 ? "lose-request" : undefined);
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    expect([await db.kinds.task.count(), await timed.isStored()]).toEqual([count, true]);
    const expectRemoved = async (tab: typeof db): Promise<void> => {
      const { task: own } = tab.kinds;
      await expect.poll(timed.isStored).toBe(false);
      expect([await own.count(), await own.get(secret), await own.count({ status: "changed" })]).toEqual([
        count - 1,
        undefined,
        0,
      ]);
      expect(await own.get(moved)).toBeDefined();
    };
    /** Ends the download, and checks that the storage has exactly the pages that the cache uses. */
    const expectCompleted = async (tab: typeof db, expectedCount: number): Promise<void> => {
      device.faultOf = () => undefined;
      await tab.sync();
      await timed.pass(60_000);
      const { task: own } = (await timed.open()).kinds;
      expect([(await own.query()).entries.length, await own.count({ status: "changed" })]).toEqual([expectedCount, 12]);
      const rows = await (await device.openStore()).read();
      const used = [...rows.values()].join().match(/(?<=\[")~[^"]+/g);
      expect(used?.sort()).toEqual([...rows.keys()].filter((key) => key.startsWith("~")).sort());
    };
    return { ...timed, areas, count, db, device, expectCompleted, expectRemoved, world };
  };

  test.for(["an area", "an entry", "the last entry"] as const)("removes %s within a minute", async (revoked) => {
    const { count, db, expectCompleted, expectRemoved, open, pass } = await interrupt(revoked);
    const other = await open();
    await pass(60_000);
    for (const tab of [db, other]) await expectRemoved(tab);
    await expectCompleted(db, count - 1);
  });

  test("removes an area when a tab opens after that minute, and receives the area again", async () => {
    const { areas, count, db, expectCompleted, expectRemoved, open, pass, world } = await interrupt("an area");
    await db.close();
    await pass(60_000);
    const reopened = await open();
    await pass(20_000);
    await expectRemoved(reopened);
    world.grant("ann", areas);
    await expectCompleted(reopened, count);
  });

  test("receives a removed area again if the download has become void", async () => {
    const { areas, count, db, device, expectCompleted, open, pass, world } = await interrupt("an area");
    await pass(60_000);
    await db.close();
    const [store, key] = [await device.openStore(), "head"];
    const value = (await store.read([key])).get(key) as string;
    await store.write(new Map([[key, JSON.stringify({ ...JSON.parse(value), responses: 1_000 })]]), {
      key: "",
      value: undefined,
    });
    world.grant("ann", areas);
    await expectCompleted(await open(), count);
  });
});

test("a fork that one tab's request has caused does not make the other tab send again", async () => {
  const { db: setUp, device, id, world } = await strictServer();
  await setUp.kinds.task.modify(id, { votes: { increment: 1 } });
  world.grant("ann", ["north"], { allows: () => false });
  const waiting: (() => void)[][] = [[], []];
  const open = (at: number) =>
    device.openTab({
      fetch: async (url, init) => {
        const response = await device.fetch(url, init);
        const { isRetry, operations = [] } = JSON.parse(init.body as string).writes[0] ?? {};
        if (operations.length === 0) return response;
        await new Promise<void>((resolve) => waiting[at]?.push(resolve));
        // A node suspects a fork if the other tab's request has overtaken a first attempt.
        return isRetry
          ? response
          : Response.json({ ...Object(await response.json()), rejected: undefined, fork: "suspected" });
      },
    });
  const syncs: Promise<void>[] = [];
  for (const at of [0, 1]) {
    syncs.push((await open(at)).sync());
    await expect.poll(() => waiting[at]).toHaveLength(1);
  }
  waiting[0]?.[0]?.();
  await expect.poll(() => waiting[0]).toHaveLength(2);
  waiting[1]?.[0]?.();
  await expect.poll(() => setUp.status().rejected.length > 0 || waiting[1]?.length === 2).toBe(true);
  expect(waiting[1]).toHaveLength(1);
  waiting[0]?.[1]?.();
  await Promise.all(syncs);
  expect(setUp.status()).toMatchObject({ unsent: 0, rejected: [{}] });
});
