// Two nodes have created an entry again, so readers see a combination of both creations. A device counts 7 offline.
import { REMOVE } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { Device, SyncWorld } from "../testing/sync-world.js";

const WORLDS = [true, false].flatMap((history) => [
  { history, created: [10, 10] },
  { history, created: [10, undefined] },
  { history, created: [undefined, 10] },
]);

describe.for(WORLDS)("with the initial values $created and history $history", ({ created, history }) => {
  const setUp = async () => {
    const world = new SyncWorld({ replica: { history } });
    onTestFinished(() => world.close());
    world.grant("ann", ["north"]);
    const [node, far] = [await world.addNode(), await world.addNode()];
    const tea = { area: "north", title: "Tea" };
    const id = await node.db.kinds.task.create(tea);
    await node.db.kinds.task.delete(id);
    await world.pull(far, node);
    for (const [at, { db }] of [node, far].entries()) {
      world.nowMs += 1_000;
      const votes = created[at];
      await db.kinds.task.create({ ...tea, ...(votes && { votes }) }, { uuid: id, again: true });
    }
    await world.pull(node, far);
    const device = await new Device(world, "ann", node).openTab();
    return {
      set: (votes: number | { increment: number } | undefined) => {
        world.nowMs += 1_000;
        return node.db.kinds.task.modify(id, { votes: votes ?? REMOVE });
      },
      count: async () => {
        await device.sync();
        await device.kinds.task.modify(id, { votes: 7 });
      },
      upload: async () => {
        await device.sync();
        const stock = (await node.db.kinds.task.get(id))?.attributes.votes;
        return { stock, rejected: device.status().rejected.map(({ code }) => code) };
      },
    };
  };

  test.for([undefined, 20])("a count is added to a delivery if the counter was set to %s before", async (votes) => {
    const { count, set, upload } = await setUp();
    await set({ increment: 1 });
    await set(votes);
    await count();
    await set({ increment: 100 });
    expect(await upload()).toEqual({ stock: 107, rejected: [] });
  });

  test.for([undefined, 20])("a count is rejected if the counter is set to %s meanwhile", async (votes) => {
    const { count, set, upload } = await setUp();
    await set({ increment: 1 });
    await count();
    await set(votes);
    expect(await upload()).toEqual({ stock: votes ?? 0, rejected: ["version_mismatch"] });
  });

  test("a count of a removed counter is rejected if a delivery is removed too", async () => {
    const { count, set, upload } = await setUp();
    await set(undefined);
    await count();
    await set({ increment: 100 });
    await set(undefined);
    expect(await upload()).toEqual({ stock: 0, rejected: ["version_mismatch"] });
  });
});
