import type { Uuid } from "@concordat/replica";
import { onTestFinished } from "vitest";
import { Device, SyncWorld, type WorldOptions } from "./sync-world.js";

/** Starts a node with `count` tasks of about 1 KB in the area "north", and opens a client that has not synced yet. */
export const oneDevice = async (count: number, options?: WorldOptions) => {
  const world = new SyncWorld(options);
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const ids: Uuid[] = [];
  await node.db.transact(async ({ kinds }) => {
    while (ids.length < count) ids.push(await kinds.task.create({ area: "north", title: "x".repeat(800) }));
  });
  world.grant("ann", ["north", "south"]);
  const device = new Device(world, "ann");
  return { world, node, ids, id: ids[0] as Uuid, device, db: await device.openTab() };
};

/** Calls `sync` until it succeeds, as the client's own loop would. Throws the error of the last attempt. */
export const syncWithin = (db: { sync(): Promise<void> }, attempts: number): Promise<void> =>
  attempts > 1 ? db.sync().catch(() => syncWithin(db, attempts - 1)) : db.sync();
