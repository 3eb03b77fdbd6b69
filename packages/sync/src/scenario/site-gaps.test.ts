// A site takes a copy from a hub that lacks a till's sale, after which the till is off for a week. The site must report
// a gap if it may lack the sale, and only then.
import { outcomeOf } from "@concordat/replica/internal";
import { expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import type { TestNode } from "../testing/sync-world.js";

const DAY_MS = 86_400_000;

const gapsOf = ({ db }: TestNode) => db.status().losses?.flatMap(({ gaps = [] }) => gaps) ?? [];

const setUp = async () => {
  const { world, node: hub, id, device, db } = await oneDevice(1, { replica: { area: "area" } });
  await hub.db.kinds.task.create({ area: "south", title: "of another shop" });
  const lagging = await world.addNode();
  const site = await world.addNode({ site: { reads: ["north", "south"], writes: ["north"], gives: ["west"] } });
  lagging.admit(site);
  world.grant("ann", ["north"]);
  device.node = site;
  await db.sync();
  const restoreSite = await site.backUp();
  await db.kinds.task.modify(id, { title: "sold" });
  await db.sync();
  await world.pull(hub, site);
  world.nowMs += 1_000;
  const setAreas = (reads: readonly string[], writes: readonly string[]): void =>
    hub.db.setPartners(hub.sites.map((partner) => ({ ...partner, site: { ...partner.site, reads, writes } })));
  /** Lets the site copy from both hubs in turn, and returns the number of its gaps after the till's return. */
  const countGaps = async (): Promise<number> => {
    for (const next of [hub, hub, lagging]) await world.copy(site, next);
    await world.pull(lagging, site);
    world.nowMs += 6.5 * DAY_MS;
    await syncWithin(db, 4);
    return gapsOf(site).length;
  };
  const titleOn = async (node: TestNode) => (await node.db.kinds.task.get(id))?.attributes.title;
  return { world, hub, lagging, site, db, id, restoreSite, setAreas, countGaps, titleOn };
};

type Incidents = Record<string, (shop: Awaited<ReturnType<typeof setUp>>) => unknown>;

const HARMLESS: Incidents = {
  "has only taken new copies": () => undefined,
  "has stopped reading another area": ({ setAreas }) => setAreas(["north"], ["north"]),
  "has gained a writable area": ({ setAreas }) => setAreas(["north", "south"], ["north", "south"]),
  "has carried an unsent entry over": ({ site }) => site.db.kinds.task.create({ area: "north", title: "unsent" }),
  "has missed the entry's move": ({ hub, id }) => hub.db.kinds.task.modify(id, { area: "west" }),
  "has hidden the moved entry": async ({ hub, id, site, world }) => {
    await hub.db.kinds.task.modify(id, { area: "west" });
    await world.pull(site, hub);
  },
};

test.each(Object.entries(HARMLESS))("a site reports no loss if it %s", async (_, incident) => {
  const shop = await setUp();
  await incident(shop);
  expect([await shop.countGaps(), await shop.titleOn(shop.lagging)]).toEqual([0, "sold"]);
});

const LOSSY: Incidents = {
  "the site was replaced after an overwritten sale had moved away": async ({ hub, id, site, world }) => {
    await hub.db.kinds.task.modify(id, { title: "sold and packed" });
    await world.pull(site, hub);
    await hub.db.kinds.task.modify(id, { area: "west" });
    await world.copy(site, hub, { discardLocalChanges: true });
  },
  "the site was replaced after the entry had moved away": async ({ hub, id, site, world }) => {
    await hub.db.kinds.task.modify(id, { area: "west" });
    await world.copy(site, hub, { discardLocalChanges: true });
  },
  "the site has lost the area for a while": ({ setAreas }) => setAreas(["south"], ["south"]),
  "the site was restored from before the sale, and the entry has moved away": async ({ hub, id, restoreSite }) => {
    await restoreSite();
    await hub.db.kinds.task.modify(id, { area: "west" });
  },
};

test.each(Object.entries(LOSSY))("a site does not vouch for a sale if %s", async (_, incident) => {
  const shop = await setUp();
  const { hub, lagging, site, titleOn, world } = shop;
  await incident(shop);
  expect(await shop.countGaps()).toBe(1);
  await world.pull(lagging, hub);
  await world.pull(site, lagging);
  expect([await titleOn(lagging), gapsOf(site)]).toEqual([await titleOn(hub), []]);
});

/** A site with an unsent sale copies from a hub that lacks an earlier sale, whose receipt the site has purged. */
const setUpStaleCopy = async () => {
  const shop = await setUp();
  const { db, hub, id, lagging, site, world } = shop;
  const restore = await lagging.backUp();
  await world.pull(lagging, hub);
  world.nowMs += 9 * DAY_MS;
  await world.pull(hub, lagging);
  await world.pull(hub, site);
  await outcomeOf(hub.db.purge());
  expect(hub.db.status().totals.tombstones).toBe(0);
  await restore();
  await world.copy(site, hub);
  await db.kinds.task.modify(id, { votes: { increment: 1 } });
  await db.sync();
  await world.copy(site, lagging);
  world.nowMs += 6.5 * DAY_MS;
  return shop;
};

test.each([0, 2])("a site vouches for its sale again after a stale copy and %i further ones", async (count) => {
  const { db, hub, id, lagging, site, world } = await setUpStaleCopy();
  for (let copies = 0; copies < count; copies += 1) await world.copy(site, lagging);
  await site.restart();
  await world.copy(site, hub);
  await world.pull(hub, site);
  await syncWithin(db, 4);
  expect(gapsOf(site)).toEqual([]);
  expect((await hub.db.kinds.task.get(id))?.attributes).toMatchObject({ title: "sold", votes: 1 });
});

test("a site reports a gap until it copies from a hub that has the changes which it has purged", async () => {
  const { db, hub, lagging, site, world } = await setUpStaleCopy();
  await world.copy(site, lagging);
  await syncWithin(db, 4);
  expect(gapsOf(site)).toHaveLength(1);
  await world.copy(site, hub);
  expect(gapsOf(site)).toEqual([]);
});

test.each(["hub", "lagging"] as const)("a site never vouches for a sale that a copy from %s discards", async (name) => {
  const shop = await setUpStaleCopy();
  const { db, hub, site, world } = shop;
  await world.copy(site, shop[name], { discardLocalChanges: true });
  await world.copy(site, hub);
  await syncWithin(db, 4);
  expect(gapsOf(site)).toHaveLength(1);
});

const UNPROVABLE: Incidents = {
  "was restored": async ({ site }) => {
    const restore = await site.backUp();
    await restore();
  },
  "has lost a writable area": async ({ hub, setAreas, site, world }) => {
    setAreas(["north", "south"], ["south"]);
    await world.copy(site, hub);
    setAreas(["north", "south"], ["north"]);
  },
};

test.each(Object.entries(UNPROVABLE))("a site keeps the gap of a stale copy if it %s since", async (_, incident) => {
  const shop = await setUpStaleCopy();
  const { db, hub, site, world } = shop;
  await incident(shop);
  await world.copy(site, hub);
  await syncWithin(db, 4);
  expect(gapsOf(site)).toHaveLength(1);
});

test.each([0, 1])("a node reports no gap if it has lost only rejected transactions, after %i sales", async (sales) => {
  const { db, id, node, world } = await oneDevice(1);
  await db.sync();
  if (sales > 0) await db.kinds.task.modify(id, { votes: { increment: sales } });
  await db.sync();
  const restore = await node.backUp();
  for (const title of ["first", "second"]) await db.kinds.task.create({ area: "west", title });
  await db.sync();
  world.nowMs += 6.5 * DAY_MS;
  await db.sync();
  await restore();
  await db.kinds.task.modify(id, { votes: { increment: 10 } });
  await syncWithin(db, 4);
  expect([gapsOf(node), db.status().rejected.length]).toEqual([[], 2]);
  expect((await node.db.kinds.task.get(id))?.attributes.votes).toBe(sales + 10);
});
