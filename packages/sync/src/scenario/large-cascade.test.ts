import { expect, test } from "vitest";
import { imitateSmallHeap } from "../../../../scripts/testing/small-heap.js";
import { photoWorld, storedFile } from "../testing/photo-world.js";

test("a device lists a deletion that needs too much of the node's memory, and sends its later writes", async () => {
  imitateSmallHeap();
  const { comments, db, node, task } = await photoWorld();
  const photo = storedFile("x".repeat(3_000_000));
  for (let count = 0; count < 100; count += 1) await comments.create({ task, photo });
  await db.sync();
  await db.kinds.task.delete(task);
  await db.kinds.task.create({ area: "north", title: "Later" });
  await db.sync();
  expect(db.status()).toMatchObject({ unsent: 0, rejected: [{ code: "entry_too_large" }] });
  expect([await node.db.kinds.task.count(), await comments.count()]).toEqual([2, 101]);
});

test("a small node applies a device's deletion of a task with many photos", async () => {
  imitateSmallHeap();
  const { comments, db, task } = await photoWorld();
  const photo = storedFile("x".repeat(3_000_000));
  for (let count = 0; count < 20; count += 1) await comments.create({ task, photo });
  await db.sync();
  await db.kinds.task.delete(task);
  await db.sync();
  expect(db.status()).toMatchObject({ unsent: 0, rejected: [] });
  expect(await comments.count()).toBe(0);
});
