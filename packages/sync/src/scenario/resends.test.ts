// Tests two clients whose transactions depend on each other, and which resend them to a restored node in the wrong order.
import type { Client, Uuid } from "@concordat/client";
import { expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import { type Board, Device } from "../testing/sync-world.js";

const HELD = { code: "server_busy" };
const FIVE_MINUTES_MS = 300_000;

const setUp = async () => {
  const { world, node, id, db: ann } = await oneDevice(1);
  world.grant("bob", ["north"]);
  const bob = await new Device(world, "bob").openTab();
  const restore = await node.backUp();
  /** Makes a write, which both clients then see. */
  const write = async <T>(db: Client<Board>, work: (kinds: Client<Board>["kinds"]) => Promise<T>): Promise<T> => {
    world.nowMs += 1_000;
    await db.sync();
    const result = await work(db.kinds);
    for (const one of [db, ann, bob]) await one.sync();
    return result;
  };
  const order = await write(ann, ({ task }) => task.create({ area: "north", title: "open" }));
  const read = async (uuid: Uuid) => (await node.db.kinds.task.get(uuid))?.attributes;
  return { world, node, id, ann, bob, order, restore, write, read };
};

type Edit = (kinds: Client<Board>["kinds"], order: Uuid) => Promise<unknown>;

const EDITS: Record<string, Edit> = {
  "an edit": ({ task }, order) => task.modify(order, { title: "paid" }),
  "a deletion": ({ task }, order) => task.delete(order),
  "a reference": ({ comment }, order) => comment.create({ task: order, text: "no onions" }),
};

test.for(Object.entries(EDITS))("%s waits for its entry, and later transactions wait too", async ([, edit]) => {
  const { id, ann, bob, order, restore, write, read } = await setUp();
  await write(bob, ({ task }) => task.modify(id, { votes: { increment: 1 } }));
  await write(bob, (kinds) => edit(kinds, order));
  await write(bob, ({ task }) => task.modify(id, { votes: { increment: 10 } }));
  await restore();
  await expect(bob.sync()).rejects.toMatchObject(HELD);
  expect((await read(id))?.votes).toBe(1);
  for (const db of [ann, bob]) await db.sync();
  expect([(await read(id))?.votes, bob.status().rejected]).toEqual([11, []]);
});

test("an edit that was made during the outage waits too", async () => {
  const { ann, bob, order, restore, read } = await setUp();
  await bob.kinds.task.modify(order, { title: "paid" });
  await restore();
  await expect(bob.sync()).rejects.toMatchObject(HELD);
  for (const db of [ann, bob]) await db.sync();
  expect((await read(order))?.title).toBe("paid");
});

test("an edit waits for the value that it replaces", async () => {
  const { world, ann, bob, order, restore, write, read } = await setUp();
  await write(bob, ({ task }) => task.modify(order, { title: "served" }));
  await write(ann, ({ task }) => task.modify(order, { title: "paid" }));
  world.nowMs += 1_000;
  await restore();
  await expect(ann.sync()).rejects.toMatchObject(HELD);
  for (const db of [bob, ann]) await db.sync();
  expect([(await read(order))?.title, ann.status().rejected]).toEqual(["paid", []]);
});

test.for(["version_mismatch", "entry_not_found"])("a waiting edit is still rejected with %s", async (code) => {
  const { world, node, ann, bob, order, restore, write } = await setUp();
  await write(bob, ({ task }) => task.modify(order, { title: "paid" }));
  await restore();
  await expect(bob.sync()).rejects.toMatchObject(HELD);
  await ann.sync();
  world.nowMs += 1_000;
  const { task } = node.db.kinds;
  await (code === "entry_not_found" ? task.delete(order) : task.modify(order, { title: "cancelled" }));
  await bob.sync();
  expect(bob.status().rejected).toMatchObject([{ code }]);
});

test("all transactions of a client share five minutes, and the next restore starts a new wait", async () => {
  const { world, node, ann, bob, order, restore, write } = await setUp();
  const second = await write(ann, ({ task }) => task.create({ area: "north", title: "open" }));
  for (const uuid of [order, second]) await write(bob, ({ task }) => task.modify(uuid, { title: "paid" }));
  await restore();
  for (const elapsedMs of [FIVE_MINUTES_MS - 1, 1]) {
    await expect(bob.sync()).rejects.toMatchObject(HELD);
    world.nowMs += elapsedMs;
  }
  await bob.sync();
  expect(bob.status().rejected).toMatchObject([{ code: "entry_not_found" }, { code: "entry_not_found" }]);

  world.nowMs += FIVE_MINUTES_MS;
  const restoreAgain = await node.backUp();
  await write(ann, async () => undefined);
  await write(bob, ({ task }) => task.modify(order, { title: "paid" }));
  await restoreAgain();
  await expect(bob.sync()).rejects.toMatchObject(HELD);
});

test("a new transaction does not wait once the node has been serving the client for five minutes", async () => {
  const { world, node, id, bob, restore } = await setUp();
  await restore();
  await bob.sync();
  world.nowMs += FIVE_MINUTES_MS;
  await bob.kinds.task.modify(id, { title: "paid" });
  await node.db.kinds.task.modify(id, { area: "south" });
  await bob.sync();
  expect(bob.status().rejected).toMatchObject([{ code: "entry_not_found" }]);
});

test("a held write is decided even if its client tries only once an hour", async () => {
  const { world, node, db } = await oneDevice(0);
  const restore = await node.backUp();
  const id = await node.db.kinds.task.create({ area: "north", title: "Lost with the disk" });
  await db.sync();
  await restore();
  await db.kinds.task.modify(id, { title: "Edited" });
  await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
  world.nowMs += 3_600_000;
  await syncWithin(db, 2);
  expect(db.status().rejected).toMatchObject([{ code: "entry_not_found" }]);
});
