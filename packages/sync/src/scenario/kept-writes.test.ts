// Tests that the writes which a device keeps for six days bring no data back: after a purge, and in the runbooks for a
// rollback and for an erasure.

import { REMOVE } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";
import { describe, expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { DAY_MS, type Device, type SyncWorld, type TestNode } from "../testing/sync-world.js";

const TASK = { area: "north", title: "Erika Mustermann" };
const SHORT_PURGE = { replica: { changelogMaxAgeMs: DAY_MS } };

const purgeLater = async (world: SyncWorld, node: TestNode): Promise<void> => {
  world.nowMs += 3 * DAY_MS;
  // Otherwise, the node would wait for its former partner to confirm the time.
  await node.restart();
  await outcomeOf(node.db.purge());
  expect(node.db.status().totals.tombstones).toBe(0);
};

describe("a replacement that has purged the receipts", () => {
  test("does not repeat a transaction that was confirmed together with a lost write", async () => {
    const { world, node, device, db, id } = await oneDevice(1, SHORT_PURGE);
    const spare = await world.addNode();
    await db.sync();
    const sell = () =>
      db.transact(async ({ kinds }) => {
        await kinds.task.modify(id, { votes: { increment: 1 } });
        return kinds.task.create(TASK);
      });
    const { result: deleted } = await sell();
    device.failNextWrite("lose-response");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    await world.meet();
    await spare.db.delete(deleted);
    await world.meet();
    await node.db.kinds.task.create(TASK);
    await sell();
    await db.sync();
    await purgeLater(world, spare);

    device.node = spare;
    await db.sync();
    expect(await spare.db.get(deleted)).toBeUndefined();
    expect((await spare.db.get(id))?.attributes.votes).toBe(2);
    expect([db.status().rejected, world.logged]).toEqual([[], []]);
  });

  test.for([0, 120])("reports no gap if it has the forgotten transactions, and %i kept ones", async (count) => {
    const { world, node, device, db } = await oneDevice(1, SHORT_PURGE);
    await db.kinds.task.create(TASK);
    await db.sync();
    world.nowMs += 7 * DAY_MS;
    for (let made = 0; made < count; made += 1) await db.kinds.task.create(TASK);
    await db.sync();
    await purgeLater(world, node);
    const spare = await world.addNode();
    await db.kinds.task.create(TASK);
    await db.sync();

    device.node = spare;
    await db.sync();
    expect([await spare.db.kinds.task.count(), world.logged]).toEqual([count + 3, []]);
  });
});

test("a replacement does not restore a removed file whose upload was confirmed after a lost write", async () => {
  const { world, node, device, db, comment, id, onNode } = await photoWorld();
  const spare = await world.addNode();
  await comment.putFile(id, "photo", jpeg("tea"));
  device.intercept = (deliver, method) =>
    method === "PUT" ? deliver().then(() => Promise.reject(new TypeError("The response was lost."))) : deliver();
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  device.intercept = (deliver) => deliver();
  await world.pull(spare, node);
  await node.db.kinds.task.create(TASK);
  await db.sync();
  expect(await onNode(id, spare)).toBe("tea");
  await spare.db.modify(id, { image: REMOVE });

  device.node = spare;
  await db.sync();
  expect(await onNode(id, spare)).toBeUndefined();
});

test.for([
  { days: 5.9, replayed: 1 },
  { days: 6.1, replayed: 0 },
])("a tablet that returns to a reset site after $days days replays $replayed writes", async ({ days, replayed }) => {
  const { world, device, db } = await oneDevice(1, { replica: { area: "area" } });
  const site = { reads: ["north", "south"], writes: ["north", "south"] };
  device.node = await world.addNode({ site });
  await db.kinds.task.create(TASK);
  await db.sync();
  device.node = await world.addNode({ site });
  world.nowMs += days * DAY_MS;
  await db.sync();
  expect(await device.node.db.kinds.task.count(TASK)).toBe(replayed);
  expect(device.node.db.status().losses ?? []).toHaveLength(1 - replayed);
});

const storedText = async ({ storage, user }: Device): Promise<string> => {
  const store = await storage.open(`concordat ${JSON.stringify(["http://localhost/sync", user])}`);
  return [...(await store.read()).values()].join();
};

test("a deleted entry leaves its writer's device at the first sync after six days", async () => {
  const { world, node, device, db } = await oneDevice(0);
  const uuid = await db.kinds.task.create(TASK);
  await db.sync();
  await node.db.delete(uuid);
  await db.sync();
  expect(await storedText(device)).toContain(TASK.title);
  world.nowMs += 6.1 * DAY_MS;
  await db.sync();
  expect(await storedText(device)).not.toContain(TASK.title);
});
