// These tests count the rows that a hub reads for a site, and interrupt a site's copy. The site `s1` reads `all` and `s1`.

import type { Uuid } from "@concordat/crdt";
import { type Chunk, channelPair } from "@concordat/protocol";
import { afterEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { listOf } from "../database/area-rows.js";
import { AREA_COUNTS, AREA_LISTS, AREA_ROWS, areaFeedKey, NOTHING } from "../database/key-space.js";
import { removalsOf } from "../database/snapshot-reads.js";
import { countAreas, memberLinksOf } from "../index.js";
import { KEEP_ALIVE_MS } from "../replication/supplier/keep-alive.js";
import { areaFeedBuilt } from "../testing/area-feed.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";
import { exposedStorage } from "../testing/raw-rows.js";
import { admit, follow, give, rightsOf, shownAt } from "../testing/sites.js";
import {
  closeAll,
  dial,
  expectConverged,
  expectSound,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
} from "../testing/test-topology.js";
import { cutAfter, observed, withoutFeatures } from "../testing/wire.js";

const DAY_MS = 86_400_000;

let nodes: TestNode[] = [];
afterEach(() => closeAll(nodes));

const start = async (entriesMax = 512) => {
  const disk = { pageMs: 0 };
  const storage = exposedStorage(countingStorage(() => disk.pageMs > 0 && nodes[0]?.clock.advance(disk.pageMs)));
  const hq = await testNode("hq", { storage, chunk: { entriesMax, bytesMax: 1 << 18 } });
  const s1 = await testNode("s1");
  nodes = [hq, s1];
  const admitSite = (rights = rightsOf): Promise<void> => {
    admit(hq, [s1], rights);
    return areaFeedBuilt(storage);
  };
  return { admitSite, disk, hq, s1, storage };
};

const fill = async ({ replica }: TestNode, count: number, ...areas: string[]): Promise<Uuid[]> => {
  const uuids: Uuid[] = [];
  await replica.transact(async (transaction) => {
    for (let at = 0; at < count; at += 1)
      uuids.push(await transaction.create({ area: areas[at % areas.length] as string }));
  });
  return uuids.sort();
};

const rowsOf = async (work: () => Promise<unknown>): Promise<number> => {
  const { entries, others } = await readsOf(work);
  return entries + others;
};

describe("the rows that a hub reads", () => {
  test("a price and a sale cost a few rows, regardless of the orders of other sites", async () => {
    const { admitSite, hq, s1 } = await start();
    const tea = await hq.replica.create({ area: "all", price: 1 });
    await admitSite();
    await follow(s1, hq);
    await fill(hq, 300, "s2", "s3");
    await hq.replica.modify(tea, { price: 2 });
    expect(await rowsOf(() => follow(s1, hq))).toBeLessThan(10);
    expect((await s1.replica.get(tea))?.attributes.price).toBe(2);
    await fill(hq, 300, "s2", "s3");
    await s1.replica.create({ quantity: 1 });
    await give(s1, hq);
    expect((await readsOf(() => follow(s1, hq))).entries).toBe(1);
  });

  test("a restart and a first copy cost less than three rows for each copied entry", async () => {
    const { admitSite, hq, s1 } = await start();
    await fill(hq, 1_100, "s2");
    await fill(hq, 100, "all", "s1");
    await admitSite();
    const rows = await rowsOf(async () => {
      await restart(hq);
      await admitSite();
      await follow(s1, hq);
    });
    expect(rows).toBeLessThan(300);
    expect(await s1.replica.count()).toBe(100);
  });

  test("counting the areas reads one row for each area", async () => {
    const { admitSite, hq } = await start();
    await admitSite();
    await fill(hq, 90, "all", "s1", "s2");
    await hq.replica.delete(await hq.replica.create({ area: "s1" }));
    await hq.replica.create({ wage: 1 });
    expect(await rowsOf(() => countAreas(hq.replica))).toBe(4);
    expect(Object.fromEntries(await countAreas(hq.replica))).toEqual({ all: 30, s1: 30, s2: 30, undefined: 1 });
  });
});

describe("the area feed", () => {
  test("a node without areas stores no area feed", async () => {
    const { hq, storage } = await start();
    await fill(hq, 3, "all");
    expect(await removalsOf(storage.store, AREA_ROWS)).toEqual([]);
  });

  test("the build includes concurrent writes, survives a restart, and starts over for another attribute", async () => {
    const { admitSite, hq, s1 } = await start();
    const uuids = await fill(hq, 3_200, "s2");
    admit(hq, [s1]);
    await hq.replica.transact(async (transaction) => {
      for (const at of [0, 1_023, 1_024, 3_199])
        await transaction.modify(uuids[at] as Uuid, { area: "s1", zone: "all" });
    });
    expect(memberLinksOf(hq.replica).lacksAreaFeed()).toBe(true);
    const { entries: resumed } = await readsOf(() => restart(hq).then(() => admitSite()));
    expect(resumed).toSatisfy((entries) => entries > 0 && entries < 3_200);
    await expectSound([hq]);
    expect(memberLinksOf(hq.replica).lacksAreaFeed()).toBe(false);
    expect(Object.fromEntries(await countAreas(hq.replica))).toEqual({ s1: 4, s2: 3_196 });
    admit(hq, [s1], (site) => ({ ...rightsOf(site), attribute: "zone" }));
    await follow(s1, hq);
    expect(await s1.replica.count()).toBe(4);
    await expectSound(nodes);
  });

  test("a catch-up merges lists that span several pages", async () => {
    const { admitSite, hq, s1 } = await start(50);
    await fill(hq, 1, "all");
    await admitSite();
    await follow(s1, hq);
    await fill(hq, 900, "all", "s1", "s1");
    while ((await follow(s1, hq, { afterFrames: 7 })) === "cut");
    expect(await s1.replica.count()).toBe(901);
  });

  test("two areas with the same hash stay separate", async () => {
    const { admitSite, hq, s1 } = await start();
    expect(listOf("costarring")).toBe(listOf("liquid"));
    await admitSite(() => ({ reads: ["liquid"], writes: [] }));
    await fill(hq, 2, "costarring");
    const own = await fill(hq, 1, "liquid");
    await follow(s1, hq);
    expect(Object.keys(await shownAt(s1))).toEqual(own);
    expect(Object.fromEntries(await countAreas(hq.replica))).toEqual({ costarring: 2, liquid: 1 });
  });

  test("verify reports a missing row, an extra row and a wrong count", async () => {
    const { admitSite, hq, storage } = await start();
    await fill(hq, 1, "all");
    await admitSite();
    const extra = { key: areaFeedKey(7, 1, new Uint8Array(16)), value: NOTHING };
    const faults = [
      ...(await removalsOf(storage.store, AREA_LISTS)),
      extra,
      ...(await removalsOf(storage.store, AREA_COUNTS)),
    ];
    for (const [at, fault] of faults.entries()) {
      await storage.store.commit({ operations: [fault] });
      expect((await hq.replica.verify()).problems).toHaveLength(at + 1);
    }
  });
});

describe("a supplier with a slow disk", () => {
  /** Starts a hub that has to read all entries for `s1`, because its area feed is for another site's attribute. */
  const startScanning = async () => {
    const world = await start();
    const { hq, s1 } = world;
    const foreign = await fill(hq, 2_600, "s2");
    admit(hq, [{ ...s1, name: "s0" }, s1], (site) => ({ ...rightsOf(site), attribute: site === s1 ? "area" : "zone" }));
    await areaFeedBuilt(world.storage);
    world.disk.pageMs = KEEP_ALIVE_MS;
    return { ...world, foreign };
  };

  const recording = (site: TestNode, hub: TestNode, chunks: Chunk[]) =>
    observed(dial(site, hub), (message) => void (message.type === "chunk" && chunks.push(message)));

  test("sends empty chunks that reveal no UUID while it skips entries", async () => {
    const { foreign, hq, s1 } = await startScanning();
    const chunks: Chunk[] = [];
    expect((await refreshFrom(s1, hq, { over: recording(s1, hq, chunks) })).kind).toBe("refreshed");
    expect(chunks.length).toBeGreaterThan(9);
    expect(chunks.splice(0).filter(({ cursor }) => foreign.includes(cursor.scan?.uuid as Uuid))).toEqual([]);
    await fill(hq, 800, "s2");
    await s1.replica.pullFrom(recording(s1, hq, chunks));
    expect(chunks.length).toBeGreaterThan(3);
  });

  test("sends empty chunks while it lists the entries of a copy", async () => {
    const { admitSite, disk, hq, s1 } = await start();
    await fill(hq, 600, "all");
    await admitSite();
    disk.pageMs = KEEP_ALIVE_MS;
    const chunks: Chunk[] = [];
    await refreshFrom(s1, hq, { over: recording(s1, hq, chunks) });
    expect(chunks.findIndex(({ records }) => records.length > 0)).toBeGreaterThan(2);
    expect(await s1.replica.count()).toBe(600);
  });

  test("begins a copy in time for a consumer that cannot receive entries in parts", async () => {
    const { disk, hq, s1: older } = await start();
    await fill(hq, 2_600, "s2");
    disk.pageMs = 5_000;
    const askedAtMs = hq.clock.monotonicMs();
    let silentMs = Number.POSITIVE_INFINITY;
    const over = observed(withoutFeatures(dial(older, hq)), ({ type }) => {
      if (type === "begin") silentMs = hq.clock.monotonicMs() - askedAtMs;
    });
    await refreshFrom(older, hq, { over });
    expect(silentMs).toBeLessThan(30_000);
    await older.replica.pullFrom(withoutFeatures(dial(older, hq)));
    await expectConverged(nodes);
  });

  test("stops reading when the connection has ended", async () => {
    const { hq, s1 } = await startScanning();
    const [near, far] = channelPair({ partners: ["repl://hq", "repl://s1"] });
    const { entries } = await readsOf(() =>
      Promise.allSettled([hq.replica.accept(far), refreshFrom(s1, hq, { over: cutAfter(near, 1) })]),
    );
    expect(entries).toBeLessThan(1_300);
  });
});

describe("an interrupted copy of a site", () => {
  const interrupt = async () => {
    const world = await start(2);
    const uuids = await fill(world.hq, 40, "all", "s1");
    await world.admitSite();
    expect(await follow(world.s1, world.hq, { afterFrames: 18 })).toBe("cut");
    return { ...world, uuids: uuids as [Uuid, Uuid, Uuid] };
  };

  test("resumes after a restart of both nodes, and applies the moves and deletions since it began", async () => {
    const { admitSite, hq, s1, uuids } = await interrupt();
    await hq.replica.modify(uuids[0], { area: "s2" });
    await hq.replica.delete(uuids[1]);
    await hq.replica.modify(uuids[2], { price: 2 });
    for (const node of nodes) await restart(node);
    await admitSite();
    expect((await readsOf(() => follow(s1, hq))).entries).toBeLessThan(20);
    expect(await shownAt(s1)).toEqual(await shownAt(hq, ["all", "s1"]));
    await expectSound(nodes);
  });

  test("starts over if the site's rights have changed", async () => {
    const { admitSite, hq, s1 } = await interrupt();
    await admitSite(() => ({ reads: ["s1"], writes: ["s1"] }));
    await follow(s1, hq);
    expect(await shownAt(s1)).toEqual(await shownAt(hq, ["s1"]));
  });

  test("starts over if the hub has purged a later deletion", async () => {
    const { hq, s1, uuids } = await interrupt();
    await hq.replica.delete(uuids[0]);
    for (const { clock } of nodes) clock.advance(8 * DAY_MS);
    await hq.replica.create({ area: "s2" });
    await give(s1, hq);
    await outcomeOf(hq.replica.purge());
    expect((await readsOf(() => follow(s1, hq))).entries).toBe(39);
    expect(await shownAt(s1)).toEqual(await shownAt(hq, ["all", "s1"]));
  });
});
