// Tests lost responses and resends with each client that a node must serve.
import { expect, onTestFinished, test } from "vitest";
import { syncWithin } from "../testing/one-device.js";
import { votesOn } from "../testing/plain-client.js";
import { CLIENT_VERSIONS, loadClient } from "../testing/released-library.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

test.for(CLIENT_VERSIONS)("each transaction of the client %s counts once", async (version) => {
  const world = new SyncWorld();
  onTestFinished(() => world.close());
  const current = await world.addNode();
  const id = await current.db.kinds.task.create({ area: "north", title: "Buy tea" });
  const other = await world.addNode();
  const restore = await other.backUp();
  world.grant("ann", ["north"]);
  const device = new Device(world, "ann");
  const db = await device.openTab({}, await loadClient(version));
  await db.sync();
  for (const [at, node] of [current, other, other, current].entries()) {
    if (at === 2) await restore();
    device.node = node;
    await db.kinds.task.modify(id, { votes: { increment: 1 } });
    device.failNextWrite("lose-response");
    await syncWithin(db, 2);
    expect(await votesOn(node, id)).toBe(at + 1);
  }
  await world.meet();
  expect([await votesOn(other, id), db.status().rejected, world.logged]).toEqual([4, [], []]);
});
