// Tests lost responses and resends between the current version and every release that has a client.
import { expect, onTestFinished, test } from "vitest";
import { RELEASES } from "../../../../apps/node/test/released/releases.js";
import { syncWithin } from "../testing/one-device.js";
import { votesOn } from "../testing/plain-client.js";
import { loadReleasedLibrary } from "../testing/released-library.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

const PAIRS = RELEASES.slice(RELEASES.indexOf("262a7a6")).flatMap((release) =>
  ["client", "node"].map((role) => ({ release, role })),
);

test.for(PAIRS)("with $release as the $role, each transaction counts once", async ({ release, role }) => {
  const [world, library] = [new SyncWorld(), await loadReleasedLibrary(release)];
  onTestFinished(() => world.close());
  const current = await world.addNode();
  const id = await current.db.kinds.task.create({ area: "north", title: "Buy tea" });
  const other = await world.addNode(role === "node" ? { library } : {});
  const restore = await other.backUp();
  world.grant("ann", ["north"]);
  const device = new Device(world, "ann");
  const db = await device.openTab({}, role === "client" ? library : undefined);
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
