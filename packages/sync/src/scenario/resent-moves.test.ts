// A node writes areas itself, so that children and further creations follow a move. Those writes are no edits, so they
// must neither replace a resent write nor cause a finding.
import { expect, onTestFinished, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { shopWorld } from "../testing/shop-world.js";
import { Device } from "../testing/sync-world.js";

test("a resent deletion removes a child that has followed a resent move, without a finding", async () => {
  const { node, openTablet, server, world } = await shopWorld({});
  onTestFinished(() => world.close());
  const order = await server().kinds.order.create({ area: "north", placedAt: new Date(world.nowMs) });
  const line = await server().kinds.line.create({ order });
  const [dispatcher, technician] = [await openTablet(["north", "south"]), await openTablet(["south"])];
  const restore = await node.backUp();
  await dispatcher.kinds.order.modify(order, { area: "south" });
  for (const tablet of [dispatcher, technician]) await tablet.sync();
  await technician.kinds.line.delete(line);
  await technician.sync();

  world.nowMs += 1_000;
  await restore();
  for (const tablet of [dispatcher, technician]) await syncWithin(tablet, 2);
  expect([await server().get(line), world.rejections, server().status().losses ?? []]).toEqual([undefined, [], []]);
});

test.for([
  { later: [], area: "west", findings: 0 },
  { later: ["east", "south"], area: "south", findings: 1 },
])("a resent move of an entry that was created again ends in $area", async ({ area, findings, later }) => {
  const { db, node, world } = await oneDevice(1, { replica: { area: "area" } });
  const partner = await world.addNode();
  world.grant("dispatcher", ["north", "south", "west"]);
  const dispatcher = await new Device(world, "dispatcher").openTab();
  const restore = await node.backUp();
  const id = await db.kinds.task.create({ area: "north", title: "repair" });
  for (const tablet of [db, dispatcher]) await tablet.sync();
  const move = async (to: string): Promise<void> => {
    await dispatcher.kinds.task.modify(id, { area: to });
    await dispatcher.sync();
    world.nowMs += 1_000;
  };
  await move("south");
  await world.pull(partner, node);
  await move("west");
  for (const to of later) await partner.db.kinds.task.modify(id, { area: to });

  world.nowMs += 1_000;
  await restore();
  await syncWithin(db, 2);
  await world.pull(node, partner);
  await syncWithin(dispatcher, 2);
  expect((await node.db.kinds.task.get(id))?.attributes.area).toBe(area);
  expect(node.db.status().losses ?? []).toHaveLength(findings);
});
