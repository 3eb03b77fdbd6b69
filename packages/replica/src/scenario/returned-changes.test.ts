/*
 * The only hub is restored from a backup that lacks a price list, and every site returns the lost prices. See
 * packages/replica/src/replication/site/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { memoryStorage, type Store } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { WAITING } from "../areas/waiting-writes.js";
import { localNotesFrom, nameOfLocalNoteKey } from "../database/key-space.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { openShops } from "../testing/shops.js";
import { admit, follow, give, rightsOf } from "../testing/sites.js";
import { closeAll, expectSound, heal, originOf, restart, type TestNode, testNode } from "../testing/test-topology.js";

const PRICES = 3;

/** Returns a storage that shows the notes of the waiting writes in its newest database, and counts their reads. */
const watchedStorage = () => {
  const storage = memoryStorage();
  const openStore = storage.openStore.bind(storage);
  const reads = { count: 0 };
  const countReads = (keys: readonly Uint8Array[]): void => {
    reads.count += keys.filter((key) => Buffer.from(key).includes(WAITING)).length;
  };
  let newest: Store;
  storage.openStore = async (name) => {
    newest = await openStore(name);
    const [getMany, snapshot] = [newest.getMany.bind(newest), newest.snapshot.bind(newest)];
    newest.getMany = (keys) => {
      countReads(keys);
      return getMany(keys);
    };
    newest.snapshot = async () => {
      const opened = await snapshot();
      const scan = opened.scan.bind(opened);
      opened.scan = async (range, limits) => {
        const page = await scan(range, limits);
        countReads(page.rows.map(({ key }) => key));
        return page;
      };
      return opened;
    };
    return newest;
  };
  const notes = async () => {
    const all = [];
    for await (const rows of pagesIn(newest, localNotesFrom(WAITING))) all.push(...rows);
    return all;
  };
  return { storage, reads, notes, store: () => newest };
};

const openChain = async (siteCount: number) => {
  const watched = watchedStorage();
  const hq = await testNode("hq", { storage: watched.storage });
  const sites: TestNode[] = [];
  for (let at = 0; at < siteCount; at += 1) sites.push(await testNode(`shop-${at}`));
  onTestFinished(async () => {
    await expectSound([hq, ...sites]);
    await closeAll([hq, ...sites]);
  });
  const products: Uuid[] = [];
  for (let at = 0; at < PRICES; at += 1) products.push(await hq.replica.create({ area: "all", cents: 1 }));
  admit(hq, sites);
  for (const site of sites) await follow(site, hq);
  const backup = await backupOf(hq);
  const conflicts = async () => (await hq.replica.conflicts()).conflicts;
  const sell = async (site: TestNode): Promise<void> => {
    await site.replica.create({ area: site.name });
    await give(site, hq);
  };
  return {
    ...{ ...watched, conflicts, hq, products, sell, sites },
    setPrices: async (cents: number, readers = sites): Promise<void> => {
      for (const product of products) await hq.replica.modify(product, { cents });
      for (const site of readers) await follow(site, hq);
    },
    restore: async (): Promise<void> => {
      await hq.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
      for (const site of sites) {
        await follow(site, hq);
        await sell(site);
      }
    },
    resolveAll: async (action: "keep-loser" | "keep-winner" | "discard"): Promise<void> => {
      for (const cause of new Set((await conflicts()).map(({ cause }) => cause as string)))
        await hq.replica.resolveConflict(cause, { action });
    },
    pricesAt: ({ replica }: TestNode) =>
      Promise.all(products.map(async (product) => (await replica.get(product))?.attributes.cents)),
  };
};

const allAt = (cents: number): number[] => new Array(PRICES).fill(cents);

test.for([
  { action: "keep-loser", cents: 2 },
  { action: "keep-winner", cents: 1 },
] as const)("a change that twelve sites return is listed once, and $action settles it", async ({ action, cents }) => {
  const { conflicts, hq, notes, pricesAt, resolveAll, restore, sell, setPrices, sites } = await openChain(12);
  await setPrices(2);
  await restore();
  expect(await conflicts()).toHaveLength(PRICES);
  expect(await notes()).toHaveLength(PRICES);

  await resolveAll(action);
  for (const site of sites) await sell(site);
  for (const site of sites) await follow(site, hq);
  for (const node of [hq, ...sites]) expect(await pricesAt(node)).toEqual(allAt(cents));
  expect(await notes()).toEqual([]);
});

test("a restart of the hub does not list a returned change again", async () => {
  const { conflicts, hq, restore, sell, setPrices, sites } = await openChain(3);
  await setPrices(2);
  await restore();
  await restart(hq);
  admit(hq, sites);
  for (const site of sites.toReversed()) await sell(site);
  expect(await conflicts()).toHaveLength(PRICES);
});

test("each version of a lost price is listed once if some sites have missed the newer version", async () => {
  const { conflicts, hq, notes, pricesAt, resolveAll, restore, setPrices, sites } = await openChain(4);
  await setPrices(2);
  await setPrices(3, sites.slice(0, 2));
  await restore();
  expect(await conflicts()).toHaveLength(2 * PRICES);

  // Accepting the newer prices supersedes the older ones, so their notes are removed without a decision.
  const newer = (await conflicts()).find(({ losers }) => losers[0]?.attributes?.cents === 3);
  await hq.replica.resolveConflict(newer?.cause as string, { action: "keep-loser" });
  await resolveAll("keep-loser");
  expect(await pricesAt(hq)).toEqual(allAt(3));
  await vi.waitFor(async () => {
    hq.clock.advance(1_000);
    expect(await notes()).toEqual([]);
  });
});

test("discarding the writes of removed sites keeps a change that another site has returned", async () => {
  const { conflicts, hq, pricesAt, resolveAll, restore, setPrices, sites } = await openChain(3);
  await setPrices(2);
  await restore();
  for (const removed of [1, 2]) {
    admit(hq, sites.slice(removed));
    await resolveAll("discard");
    expect(await conflicts()).toHaveLength(PRICES);
    const waiting = { entries: PRICES, sites: [originOf(sites[removed] as TestNode)] };
    await vi.waitFor(() => expect(hq.replica.status().waitingWrites).toEqual(waiting));
  }
  await resolveAll("keep-loser");
  expect(await pricesAt(hq)).toEqual(allAt(2));
});

test("one discard drops a change that only removed sites have returned", async () => {
  const { hq, notes, resolveAll, restore, setPrices } = await openChain(3);
  await setPrices(2);
  await restore();
  admit(hq, []);
  await resolveAll("discard");
  expect(await notes()).toEqual([]);
});

test("a site's own forbidden write is not attributed to the sites that have returned the same entry", async () => {
  const { conflicts, hq, products, resolveAll, restore, sell, setPrices, sites } = await openChain(2);
  const [first, second] = sites as [TestNode, TestNode];
  const product = products[0] as Uuid;
  await setPrices(2);
  await restore();
  admit(hq, sites, (site) => (site === first ? { reads: ["all"], writes: ["all"] } : rightsOf(site)));
  await follow(first, hq);
  await first.replica.modify(product, { title: "Stolen" });
  admit(hq, sites);
  await follow(first, hq);
  await sell(first);
  expect(await conflicts()).toHaveLength(PRICES + 1);

  admit(hq, [second]);
  const own = (await conflicts()).find(({ losers }) => losers[0]?.attributes?.title === "Stolen");
  await hq.replica.resolveConflict(own?.cause as string, { action: "discard" });
  await resolveAll("keep-loser");
  expect((await hq.replica.get(product))?.attributes).toEqual({ area: "all", cents: 2 });
});

test("the notes that an earlier version has left behind are removed at the next start", async () => {
  const { hq, notes, resolveAll, restore, setPrices, store } = await openChain(1);
  await setPrices(2);
  await restore();
  const leftovers = await notes();
  await resolveAll("keep-loser");
  await store().commit({ operations: leftovers });
  expect((await notes()).map(({ key }) => nameOfLocalNoteKey(key))).toHaveLength(PRICES);
  await restart(hq);
  expect(await notes()).toEqual([]);
});

test("a commit reads only the waiting writes of the entries that it changes", async () => {
  const { hq, products, reads, restore, setPrices } = await openChain(2);
  await setPrices(2);
  await restore();
  const settle = async (): Promise<void> => {
    hq.clock.advance(5_000);
    for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
  };
  await settle();
  reads.count = 0;
  for (let count = 0; count < 5; count += 1) await hq.replica.create({ area: "all" }).then(settle);
  expect(reads.count).toBe(0);

  await hq.replica.modify(products[0] as Uuid, { cents: 3 }).then(settle);
  expect(reads.count).toBe(1);
});

test("the count ends when the changes arrive from another full node", async () => {
  const { hq, hq2, north, south, sync } = await openShops();
  const product = await hq.replica.create({ area: "all", cents: 1 });
  await sync();
  await hq.replica.modify(product, { cents: 2 });
  for (const site of [north, south]) {
    await follow(site, hq);
    await follow(site, hq2);
    await give(site, hq2);
  }
  await vi.waitFor(() => expect(hq2.replica.status().waitingWrites).toEqual({ entries: 1, sites: [originOf(north)] }));
  await heal([hq, hq2]);
  await vi.waitFor(() => {
    hq2.clock.advance(1_000);
    expect(hq2.replica.status().waitingWrites).toBeUndefined();
  });
});
