// An entry leaves a site, whose database is then replaced, which erases the entry. The site switches to a hub that
// lacks both the move and the tablet's writes to that entry. The tablet must resend those writes, and the site must
// repeat nothing else.
import { REMOVE } from "@concordat/replica";
import { expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";

const setUp = async () => {
  const { world, node: hub, ids, id, device, db } = await oneDevice(2, { replica: { area: "area" } });
  const lagging = await world.addNode();
  const site = await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
  lagging.admit(site);
  world.grant("ann", ["north"]);
  device.node = site;
  await db.sync();
  const moveAway = async (uuid = id): Promise<void> => {
    await db.sync();
    await world.pull(hub, site);
    world.nowMs += 1_000;
    await hub.db.kinds.task.modify(uuid, { area: "south" });
    await world.copy(site, hub, { discardLocalChanges: true });
  };
  const switchHub = async (): Promise<void> => {
    await world.copy(site, lagging);
    await syncWithin(db, 3);
  };
  return { world, hub, lagging, site, id, kept: ids[1] ?? id, device, db, moveAway, switchHub };
};

test("an increment builds on the erased increments of an earlier writer of the site", async () => {
  const { db, hub, id, lagging, moveAway, site, switchHub, world } = await setUp();
  await db.kinds.task.modify(id, { votes: { increment: 10 } });
  await moveAway();
  await world.copy(site, hub);
  await db.kinds.task.create({ area: "north", title: "by the next writer" });
  await db.sync();
  await switchHub();
  await db.kinds.task.modify(id, { votes: { increment: 1 } });
  await db.sync();
  await world.pull(lagging, site);
  await world.pull(hub, lagging);
  expect([(await hub.db.kinds.task.get(id))?.attributes.votes, await hub.db.kinds.task.count()]).toEqual([11, 3]);
});

test("the site neither repeats nor rejects the writes to entries that it still holds", async () => {
  const { db, id, kept, moveAway, site, switchHub } = await setUp();
  await db.transact(async ({ kinds }) => {
    await kinds.task.modify(id, { votes: { increment: 10 } });
    await kinds.task.modify(kept, { title: "ordered", tags: { add: ["raw"] }, votes: { increment: 1 } });
  });
  await moveAway();
  await site.db.kinds.task.modify(kept, { title: "served", tags: { remove: ["raw"] } });
  await switchHub();
  expect(db.status().rejected).toEqual([]);
  expect((await db.kinds.task.get(kept))?.attributes).toMatchObject({ title: "served", tags: [], votes: 1 });
  expect((await db.kinds.task.get(id))?.attributes.votes).toBe(10);
});

test("a set element that is removed between the switch and the resend stays removed", async () => {
  const { db, id, kept, lagging, moveAway, site, world } = await setUp();
  await db.kinds.task.modify(id, { votes: { increment: 10 } });
  await db.kinds.task.modify(kept, { tags: { add: ["raw"] } });
  await moveAway();
  await world.copy(site, lagging);
  await site.db.kinds.task.modify(kept, { tags: { remove: ["raw"] } });
  await syncWithin(db, 3);
  expect((await db.kinds.task.get(kept))?.attributes.tags).toEqual([]);
});

test("successive changes of one set element are all repeated in an erased entry", async () => {
  const { db, id, moveAway, switchHub } = await setUp();
  await db.kinds.task.modify(id, { tags: { add: ["raw", "vegan"] } });
  await db.kinds.task.modify(id, { tags: { remove: ["raw"] } });
  await moveAway();
  await switchHub();
  expect((await db.kinds.task.get(id))?.attributes.tags).toEqual(["vegan"]);
});

test("a write that waits at the new hub is applied once that hub learns of the entry's move", async () => {
  const { db, hub, id, lagging, moveAway, site, world } = await setUp();
  const arrived = await hub.db.kinds.task.create({ area: "south", title: "new" });
  await world.pull(lagging, hub);
  await hub.db.kinds.task.modify(arrived, { area: "north" });
  await db.kinds.task.modify(id, { votes: { increment: 1 } });
  await moveAway();
  await site.db.kinds.task.modify(arrived, { title: "served" });
  await world.copy(site, lagging);
  await world.pull(lagging, site);
  expect((await lagging.db.conflicts()).conflicts).toMatchObject([{ kind: "waiting" }]);
  await world.pull(lagging, hub);
  await world.pull(lagging, site);
  expect((await lagging.db.kinds.task.get(arrived))?.attributes.title).toBe("served");
});

test("the tablet shows an increment once while its resend is interrupted", async () => {
  const { db, device, id, kept, lagging, moveAway, site, world } = await setUp();
  for (const uuid of [id, kept]) await db.kinds.task.modify(uuid, { title: "short", votes: { increment: 10 } });
  await moveAway();
  await world.copy(site, lagging);
  // The site answers one request by asking for the resend. All later responses are lost.
  device.faultOf = ({ writes }) => (writes.some(({ token }) => token) ? "lose-response" : undefined);
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  expect((await db.kinds.task.get(kept))?.attributes.votes).toBe(10);
});

test("a write to an entry that the new hub lacks is listed as possibly applied", async () => {
  const { db, hub, moveAway, site, switchHub, world } = await setUp();
  const unknown = await hub.db.kinds.task.create({ area: "north", title: "only on one hub" });
  await world.pull(site, hub);
  await db.sync();
  await db.kinds.task.modify(unknown, { votes: { increment: 1 } });
  await moveAway(unknown);
  await expect(switchHub()).rejects.toMatchObject({ code: "server_busy" });
  world.nowMs += 600_000;
  await db.sync();
  expect(db.status().rejected).toMatchObject([{ code: "entry_not_found", mayHaveBeenApplied: true }]);
});

test("a file that is removed between the switch and the resend stays removed", async () => {
  const { db, device, id, node: hub, onNode, world } = await photoWorld();
  await hub.db.modify(id, { area: "north" });
  const lagging = await world.addNode();
  const site = await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
  lagging.admit(site);
  device.node = site;
  await db.kinds.comment.putFile(id, "photo", jpeg("tea"));
  await db.sync();
  await world.pull(hub, site);
  for (const next of [hub, lagging]) await world.copy(site, next);
  await site.db.modify(id, { image: REMOVE });
  await syncWithin(db, 3);
  expect([await onNode(id, site), db.status().rejected]).toEqual([undefined, []]);
});
