// Tests tablets that sync with their shop's site (a partial replica), and move between the site and its hub.
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";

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
