import { defineKinds, type KindReplica, REMOVE } from "@concordat/replica";
import { expect, onTestFinished, test } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const area = { type: "string" } as const;
const withSize = (size: number) => defineKinds({ task: { area, size: { type: "integer", default: size } } });

test("a device returns the first default for a cached entry and after a removal, and can delete both", async () => {
  const before = defineKinds({ task: { area } });
  const world = new SyncWorld({ replica: { kinds: before, area: "area" } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const old = await (node.db as unknown as KindReplica<typeof before>).kinds.task.create({ area: "north" });
  world.grant("ann", ["north"], { kinds: ["task"] });
  const device = new Device(world, "ann");
  const upgrade = async (size: number) => {
    await node.restart(withSize(size));
    const client = await device.openTab({ kinds: withSize(size) });
    await client.sync();
    return client;
  };
  await (await upgrade(1)).close();
  const client = await upgrade(2);
  const { task } = client.kinds;
  const added = await task.create({ area: "north" });
  await client.sync();
  expect((await task.getMany([old, added])).map((entry) => entry?.attributes.size)).toEqual([1, 2]);
  const unsent = await task.create({ area: "north" });
  for (const uuid of [added, unsent]) await task.modify(uuid, { size: REMOVE });
  expect([await task.count({ size: 1 }), await task.count({ size: 2 })]).toEqual([3, 0]);
  await task.delete(added);
  await client.sync();
  expect([client.status().rejected, await task.count({ size: 1 })]).toEqual([[], 2]);
  await task.delete(old);
  await client.sync();
  expect(await node.db.get(old)).toBeUndefined();
});
