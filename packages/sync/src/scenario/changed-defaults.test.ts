import { defineKinds, type KindReplica } from "@concordat/replica";
import { expect, onTestFinished, test } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const area = { type: "string" } as const;
const withSize = (size: number) => defineKinds({ task: { area, size: { type: "integer", default: size } } });

test("a device returns the first default for an entry that it had cached, and can delete that entry", async () => {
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
  await task.delete(old);
  await client.sync();
  expect(await node.db.get(old)).toBeUndefined();
});
