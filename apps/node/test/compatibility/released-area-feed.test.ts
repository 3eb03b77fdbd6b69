import { rm } from "node:fs/promises";
import * as protocol from "@concordat/protocol";
import * as replica from "@concordat/replica";
import * as storage from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { CLUSTER_RELEASES } from "../released/releases.js";
import { dialBetween } from "../testing/dial-between.js";
import { libraryOf, unpackProgram } from "../testing/released-program.js";

const ORDERS = 600;

/** Creates a storage that calls `onRead` with the number of rows in each scan. */
const observedStorage = (onRead: (rows: number) => void): storage.Storage => {
  const disk = storage.memoryStorage();
  const openStore = disk.openStore.bind(disk);
  disk.openStore = async (name) => {
    const store = await openStore(name);
    const takeSnapshot = store.snapshot.bind(store);
    store.snapshot = async () => {
      const snapshot = await takeSnapshot();
      const scan = snapshot.scan.bind(snapshot);
      snapshot.scan = async (range, limits) => {
        const page = await scan(range, limits);
        onRead(page.rows.length);
        return page;
      };
      return snapshot;
    };
    return store;
  };
  return disk;
};

it.each(CLUSTER_RELEASES)(
  "a hub rebuilds its area feed after writes by %s, and uses it for a site of that release",
  async (release) => {
    const program = await unpackProgram(release);
    onTestFinished(() => rm(program, { recursive: true }));
    const released = await libraryOf(program);
    let [rows, nowMs] = [0, 0];
    // Every scan appears to be slow, so the site also receives the chunks that keep its connection alive.
    const disk = observedStorage((count) => {
      rows += count;
      nowMs += 2_000;
    });
    const options = { storage: disk, area: "area", clock: { ...replica.systemClock, monotonicMs: () => nowMs } };
    const rowsOf = async (work: () => Promise<unknown>): Promise<number> => {
      rows = 0;
      await work();
      return rows;
    };

    const before = await replica.openReplica(options);
    const moved = await before.create({ area: "shop" });
    await before.transact(async (transaction) => {
      for (let at = 0; at < ORDERS; at += 1) await transaction.create({ area: "other" });
    });
    await before.close();
    const downgraded = await released.replica.openReplica({ storage: disk });
    await downgraded.modify(moved, { area: "other" });
    const order = await downgraded.create({ area: "shop", price: 1 });
    expect((await downgraded.verify()).problems).toEqual([]);
    await downgraded.close();

    const hub = { name: "hub", library: { protocol, replica, storage }, replica: await replica.openReplica(options) };
    onTestFinished(() => hub.replica.close());
    await expect.poll(() => rowsOf(() => replica.countAreas(hub.replica)), { timeout: 20_000 }).toBe(2);
    expect(Object.fromEntries(await replica.countAreas(hub.replica))).toEqual({ other: ORDERS + 1, shop: 1 });
    expect((await hub.replica.verify()).problems).toEqual([]);

    const shop = {
      name: "shop",
      library: released,
      replica: await released.replica.openReplica({ storage: released.storage.memoryStorage() }),
    };
    onTestFinished(() => shop.replica.close());
    const link = { type: "mutual-pull", automaticRefresh: true } as const;
    const site = { reads: ["shop"], writes: ["shop"] };
    hub.replica.setPartners([
      { ...link, origin: "repl://shop", automaticRefresh: false, site, connect: async () => dialBetween(hub, shop) },
    ]);
    const showsPrice = async (price: number): Promise<void> =>
      await expect.poll(async () => (await shop.replica.get(order))?.attributes.price, { timeout: 20_000 }).toBe(price);
    const served = await rowsOf(async () => {
      shop.replica.setPartners([{ ...link, origin: "repl://hub", connect: async () => dialBetween(shop, hub) }]);
      await showsPrice(1);
      await hub.replica.modify(order, { price: 2 });
      await showsPrice(2);
    });
    expect(served).toBeLessThan(20);
  },
);
