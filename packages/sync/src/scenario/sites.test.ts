// Tests tablets that sync with their shop's site (a partial replica), and move between the site and its hub.
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";
import { Device } from "../testing/sync-world.js";

const setUp = async () => {
  const { node: hub, ...rest } = await oneDevice(1);
  const site = await rest.world.addNode({ site: { reads: ["all", "back", "north"], writes: ["back", "north"] } });
  rest.world.grant("ann", ["north"]);
  await rest.db.sync();
  return { hub, site, ...rest };
};

test.for([
  ["hub", "site"],
  ["site", "hub"],
] as const)("a write that was undone on the %s is not repeated by a retry on the %s", async ([first, second]) => {
  const { world, id, device, db, ...nodes } = await setUp();
  device.node = nodes[first];
  await db.kinds.task.modify(id, { votes: { increment: 1 }, tags: { add: ["sold"] } });
  device.failNextWrite("lose-response");
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  await nodes[first].db.kinds.task.modify(id, { tags: [] });
  await world.meet();
  device.node = nodes[second];
  await db.sync();
  await world.meet();
  for (const one of [db, nodes.hub.db, nodes.site.db])
    expect((await one.kinds.task.get(id))?.attributes).toMatchObject({ votes: 1, tags: [] });
});

test.for(["south", "all"])(
  "a site turns away a user who writes the area %s, and the client loses nothing",
  async (area) => {
    const { world, hub, site, device, db } = await setUp();
    world.grant("ann", ["north", area]);
    await db.kinds.task.create({ area, title: "x" });
    device.node = site;
    await expect(db.sync()).rejects.toMatchObject({ code: "wrong_site" });
    device.node = hub;
    await db.sync();
    expect([db.status().rejected, await db.kinds.task.count()]).toEqual([[], 2]);
  },
);

const RACES = [true, false].flatMap((isTabletFirst) =>
  ["together", "apart", "around a pull"].map((sent) => ({ isTabletFirst, sent })),
);

test.for(RACES)(
  "a revert, even a repeated one, leaves a child deleted that a tablet has incremented and deleted: %o",
  async ({ isTabletFirst, sent }) => {
    const kinds = { ...KINDS, comment: { ...KINDS.comment, votes: { merge: "counter" } } } as const;
    const { world, node: hub, id: task } = await oneDevice(1, { replica: { kinds, history: true } });
    const site = await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
    const comment = await hub.db.kinds.comment.create({ task });
    await world.meet();
    world.grant("ann", ["north"]);
    const db = await new Device(world, "ann", site).openTab({ kinds });
    await db.sync();
    const transactions: string[] = [];
    const onTablet = async () => {
      await db.kinds.comment.modify(comment, { votes: { increment: 1 } });
      if (sent !== "together") await db.sync();
      if (sent === "around a pull") await world.pull(hub, site);
      await db.kinds.comment.delete(comment);
      await db.sync();
    };
    const onHub = async () => {
      transactions.push((await hub.db.transact((tx) => tx.kinds.task.delete(task))).transactionId as string);
      await hub.db.revert({ transactions });
    };
    for (const act of isTabletFirst ? [onTablet, onHub] : [onHub, onTablet]) {
      world.nowMs += 1_000;
      await act();
    }
    await world.meet();
    expect((await hub.db.conflicts()).conflicts).toMatchObject([{ kind: "deletion", uuid: comment }]);
    await hub.db.revert({ transactions });
    await world.meet();
    await db.sync();
    for (const one of [db, hub.db, site.db])
      expect([await one.kinds.task.count(), await one.kinds.comment.count()]).toEqual([1, 0]);
  },
);
