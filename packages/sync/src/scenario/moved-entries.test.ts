// A task leaves the site of `north`. The site keeps the task hidden until the purge, so that the task survives the
// restore of its hub and a switch of hubs. See packages/replica/src/replication/site/README.md.

import { REMOVE, type Uuid } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { describe, expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { copyWithoutPull, movingWorld, NORTH, stores } from "../testing/moving-world.js";
import { syncWithin } from "../testing/one-device.js";
import type { TestNode } from "../testing/sync-world.js";

const NAME = "Ingrid Berg";
const TASK = { area: "north", title: NAME };

const taskOn = async ({ db }: TestNode, uuid: Uuid) => (await db.kinds.task.get(uuid))?.attributes;

const conflictsOf = async ({ db }: TestNode) => (await db.conflicts()).conflicts;

const acceptWaiting = async (hub: TestNode): Promise<void> => {
  for (const { id } of await conflictsOf(hub)) await hub.db.resolveConflict(id, { action: "keep-loser" });
};

/** Creates a task that has a change by a lost hub, which no version vector will ever cover. */
const withLostEdit = async ({ exchange, follow, hub, site }: Awaited<ReturnType<typeof movingWorld>>) => {
  const id = await site.db.kinds.task.create(TASK);
  await exchange();
  const restore = await hub.backUp();
  await hub.db.kinds.task.modify(id, { tags: { add: ["checked"] } });
  await exchange();
  await restore();
  await follow();
  return id;
};

describe.for(["pull", "copy"] as const)("an entry whose move a site learns from a %s", (news) => {
  test("returns to a restored hub, with its children", async () => {
    const { follow, hub, moveAway, purgeAfter, site } = await movingWorld();
    const restore = await hub.backUp();
    const id = await site.db.kinds.task.create({ ...TASK, votes: 50 });
    await site.db.kinds.comment.create({ task: id });
    await moveAway(id, news);
    await purgeAfter(6);
    await follow();
    await site.restart();
    await restore();
    await follow();
    await acceptWaiting(hub);
    // A copy does not name the new area, so the move itself is lost with the hub.
    expect(await taskOn(hub, id)).toMatchObject({ area: news === "pull" ? "south" : "north", title: NAME, votes: 50 });
    expect([await hub.db.kinds.comment.count(), site.db.status().losses]).toEqual([1, undefined]);
  });

  test("is purged after seven days, despite further moves and copies", async () => {
    const { follow, hub, moveAway, purgeAfter, site } = await movingWorld();
    const id = await site.db.kinds.task.create(TASK);
    await moveAway(id, news);
    await purgeAfter(4);
    await hub.db.kinds.task.modify(id, { area: "west" });
    await purgeAfter(2.9);
    await follow();
    expect(await stores(site, NAME)).toBe(true);
    await purgeAfter(0.2);
    expect(await stores(site, NAME)).toBe(false);
  });

  test("is purged even if it has a lost hub's change", async () => {
    const shop = await movingWorld();
    await shop.moveAway(await withLostEdit(shop), news);
    await shop.exchange();
    await shop.purgeAfter(7.1);
    expect(await stores(shop.site, NAME)).toBe(false);
  });

  test("is shown to no reader", async () => {
    const { moveAway, openTablet, site, world } = await movingWorld({ replica: { history: true } });
    const { position } = site.db.changes({ follow: false });
    const id = await site.db.kinds.task.create(TASK);
    const at = new Date(world.nowMs + 500);
    await moveAway(id, news);
    const { db } = site;
    const shown: unknown[] = [await db.lookup(id), await db.lookup(id, { at }), await db.list(), await db.conflicts()];
    shown.push(await db.history(), await db.history({ entry: id }), await db.deletedEntries());
    shown.push(await db.kinds.task.query({ search: "Ingrid" }), await (await openTablet()).kinds.task.query());
    for await (const entry of db.entries()) shown.push(entry);
    for await (const event of db.changes({ after: position, follow: false })) shown.push(event);
    expect(JSON.stringify(shown)).not.toContain(NAME);
    expect([await stores(site, NAME), (await db.unsent()).entries]).toEqual([true, 0]);
  });

  test("comes back without the values that were removed meanwhile", async () => {
    const { exchange, hub, moveAway, purgeAfter, site } = await movingWorld();
    const id = await site.db.kinds.task.create({ ...TASK, tags: ["urgent"] });
    await moveAway(id, news);
    await hub.db.kinds.task.modify(id, { tags: { remove: ["urgent"] } });
    await exchange();
    await hub.db.kinds.task.modify(id, { area: "north" });
    await purgeAfter(8);
    expect(await taskOn(site, id)).toMatchObject({ ...TASK, tags: [] });
  });

  test("rejects a tablet's deletion instead of dropping it", async () => {
    const { moveAway, openTablet, site } = await movingWorld();
    const id = await site.db.kinds.task.create(TASK);
    const tablet = await openTablet();
    await tablet.kinds.task.delete(id);
    await moveAway(id, news);
    await tablet.sync();
    expect(tablet.status().rejected).toMatchObject([{ code: "entry_not_found" }]);
  });

  test("does not get a tablet's transaction twice after a switch of hubs", async () => {
    const { addHub, exchange, follow, hub, moveAway, openTablet, world } = await movingWorld();
    const id = await hub.db.kinds.task.create(TASK);
    const lagging = await addHub();
    await exchange();
    const tablet = await openTablet();
    await tablet.kinds.task.modify(id, { tags: { add: ["urgent"] }, votes: { increment: 1 } });
    await tablet.sync();
    await exchange();
    await hub.db.kinds.task.modify(id, { area: "south", tags: { remove: ["urgent"] } });
    await (news === "pull" ? moveAway(id) : follow());
    await follow(lagging);
    await syncWithin(tablet, 3);
    await exchange(lagging);
    await world.pull(lagging, hub);
    await exchange(lagging);
    expect(await taskOn(lagging, id)).toMatchObject({ area: "south", tags: [], votes: 1 });
  });
});

describe("a site erases what it keeps", () => {
  test.for([
    ["is retired", { reads: ["x.concordat/retired"], writes: [], was: ["north"] }],
    ["loses its writable area", { ...NORTH, writes: [], was: ["north"] }],
  ] as const)("when it %s", async ([, rights]) => {
    const shop = await movingWorld();
    const { follow, hub, moveAway, setRights, site } = shop;
    await moveAway(await withLostEdit(shop));
    await moveAway(await site.db.kinds.task.create(TASK));
    const unsent = await site.db.kinds.task.create(TASK);
    await shop.exchange();
    await hub.db.kinds.task.modify(unsent, { area: "south" });
    await site.db.kinds.task.modify(unsent, { votes: { increment: 1 } });
    setRights(rights);
    await follow();
    expect([await stores(site, NAME), (await taskOn(hub, unsent))?.votes]).toEqual([false, 1]);
  });

  test("and keeps entries again that leave after the change of its areas", async () => {
    const { follow, moveAway, setRights, site } = await movingWorld();
    setRights({ reads: ["east"], writes: ["east"] });
    await follow();
    await moveAway(await site.db.kinds.task.create({ ...TASK, area: "east" }));
    expect(await stores(site, NAME)).toBe(true);
  });

  test("when it joins another cluster, and does not report those entries as discarded", async () => {
    const { moveAway, site, world } = await movingWorld();
    await moveAway(await site.db.kinds.task.create(TASK));
    const other = await world.addCluster();
    await other.db.kinds.task.create({ area: "north", title: "Other" });
    const { entries } = await site.db.list();
    expect(await copyWithoutPull(site, other)).toMatchObject({ kind: "would-discard", entries: entries.length });
    const outcome = await copyWithoutPull(site, other, { discardLocalChanges: true });
    expect(outcome).toMatchObject({ discarded: entries.length });
  });

  test("when it is restored, and does not report those entries as discarded", async () => {
    const { moveAway, site } = await movingWorld();
    const restore = await site.backUp();
    await moveAway(await site.db.kinds.task.create(TASK));
    expect(await restore()).toMatchObject({ discarded: 0 });
  });
});

test("a site keeps no entry of a fixed kind that its new copy lacks", async () => {
  const kinds = { ...KINDS, task: { ...KINDS.task, area: { ...KINDS.task.area, fixed: true } } };
  const { exchange, follow, hub, site, world } = await movingWorld({ replica: { kinds } });
  const id = await site.db.kinds.task.create(TASK);
  await exchange();
  await hub.db.kinds.task.delete(id);
  world.nowMs += 15 * 86_400_000;
  await world.pull(hub, site);
  await outcomeOf(hub.db.purge());
  await follow();
  expect([await stores(hub, NAME), await stores(site, NAME)]).toEqual([false, false]);
});

describe("a write to an entry that the site no longer keeps", () => {
  test.for(["purged", "replaced and purged", "discarded", "lost in a restore"])(
    "is reported once if it was %s",
    async (fate) => {
      const { exchange, follow, hub, moveAway, purgeAfter, site, world } = await movingWorld();
      const id = await hub.db.kinds.task.create(TASK);
      await exchange();
      const restore = await hub.backUp();
      const restoreSite = await site.backUp();
      await site.db.kinds.task.modify(id, { title: "Repaired" });
      await exchange();
      if (fate === "replaced and purged") await hub.db.kinds.task.modify(id, { title: "Repaired and billed" });
      await moveAway(id);
      if (fate === "lost in a restore") await restoreSite();
      else await (fate === "discarded" ? world.copy(site, hub, { discardLocalChanges: true }) : purgeAfter(8));
      await site.restart();
      await follow();
      expect(site.db.status().losses).toBeUndefined();
      await restore();
      for (const _ of [1, 2]) await follow();
      expect(site.db.status().losses).toMatchObject([{ message: expect.stringContaining("moved away") }]);
    },
  );

  test("is reported only until a lagging hub has caught up", async () => {
    const { addHub, exchange, follow, hub, moveAway, purgeAfter, site, world } = await movingWorld();
    const lagging = await addHub();
    await moveAway(await site.db.kinds.task.create(TASK));
    await purgeAfter(8);
    await follow(lagging);
    expect(site.db.status().losses).toHaveLength(1);
    await world.pull(lagging, hub);
    await exchange(lagging);
    expect(site.db.status().losses).toBeUndefined();
  });
});

test("a returned entry waits with a message that names the restore, and rejecting it deletes the entry", async () => {
  const { follow, hub, moveAway, site } = await movingWorld();
  const restore = await hub.backUp();
  const id = await site.db.kinds.task.create(TASK);
  await moveAway(id);
  await restore();
  await follow();
  const [conflict] = await conflictsOf(hub);
  expect(conflict?.message).toMatch(/after a restore.*rejecting the changes deletes it/);
  await hub.db.resolveConflict(conflict?.id as string, { action: "keep-winner" });
  expect(await hub.db.lookup(id)).toMatchObject({ kind: "tombstone" });
});

test("a reassignment that a site relays waits until the hubs meet", async () => {
  const { addHub, exchange, follow, hub, site, world } = await movingWorld();
  const id = await hub.db.kinds.task.create({ ...TASK, area: "unassigned" });
  await hub.db.kinds.task.modify(id, { area: "south" });
  const lagging = await addHub();
  await hub.db.kinds.task.modify(id, { area: "north" });
  await exchange();
  await follow(lagging);
  expect(await conflictsOf(lagging)).toMatchObject([
    { kind: "waiting", message: expect.not.stringContaining("deletes") },
  ]);
  await world.pull(lagging, hub);
  await world.pull(hub, lagging);
  await exchange(lagging);
  for (const node of [hub, lagging, site])
    expect([await taskOn(node, id), await conflictsOf(node)]).toMatchObject([TASK, []]);
});

test("a relayed reassignment that has resolved itself does not bring a purged removal back", async () => {
  const { addHub, exchange, follow, hub, purgeAfter, site, world } = await movingWorld();
  const id = await hub.db.kinds.task.create({ ...TASK, area: "south", code: "A" });
  const lagging = await addHub();
  await hub.db.kinds.task.modify(id, { area: "north", code: REMOVE });
  await exchange();
  await follow(lagging);
  const meet = () => world.pull(lagging, hub).then(() => world.pull(hub, lagging));
  await meet();
  await follow();
  await purgeAfter(8);
  await meet();
  for (const { db } of [hub, lagging]) await outcomeOf(db.purge());
  expect(await conflictsOf(lagging)).toEqual([]);
  await follow(lagging);
  await site.db.kinds.task.modify(id, { code: "B" });
  await exchange(lagging);
  expect([await taskOn(lagging, id), await conflictsOf(lagging)]).toMatchObject([{ code: "B" }, []]);
});

test("a restored site does not revive a lost hub's entry that has moved away since its backup", async () => {
  const { exchange, follow, hub, openTablet, site } = await movingWorld();
  const restoreHub = await hub.backUp();
  const id = await hub.db.kinds.task.create(TASK);
  await exchange();
  await restoreHub();
  await follow();
  const restoreSite = await site.backUp();
  const tablet = await openTablet();
  await tablet.kinds.task.modify(id, { votes: { increment: 50 } });
  await tablet.sync();
  await exchange();
  await hub.db.kinds.task.modify(id, { area: "south" });
  await tablet.kinds.task.modify(id, { votes: { increment: 7 } });
  await restoreSite();
  await site.db.kinds.task.create(TASK);
  await copyWithoutPull(site, hub);
  await syncWithin(tablet, 3);
  await exchange();
  expect([await taskOn(hub, id), tablet.status().rejected]).toMatchObject([
    { votes: 50 },
    [{ code: "entry_not_found" }],
  ]);
});
