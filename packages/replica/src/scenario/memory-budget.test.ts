// Transactions that exceed the budget of the smallest supported heap, through each way in which they can grow.
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { imitateSmallHeap } from "../../../../scripts/testing/small-heap.js";
import { WriteBatch } from "../batch/write-batch.js";
import { defineKinds, openReplica } from "../index.js";

const kinds = defineKinds({
  project: { area: { type: "string", index: true }, name: { type: "string" } },
  photo: { project: { reference: "project", belongs: "cascade" }, image: { type: "bytes" } },
  list: { numbers: { type: "integer", merge: "set" } },
});

const TOO_LARGE = { code: "entry_too_large", message: expect.stringContaining("128 MiB") };
const image = new Uint8Array(3_000_000);
const times = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));

const open = async () => {
  imitateSmallHeap();
  const db = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
  onTestFinished(() => db.close());
  return { db, project: await db.kinds.project.create({ area: "north" }) };
};

test("rejects the deletion of a project whose photos do not fit into memory once", async () => {
  const { db, project } = await open();
  for (let count = 0; count < 100; count += 1) await db.kinds.photo.create({ project, image });
  const [deletion, neighbour] = [db.kinds.project.delete(project), db.kinds.project.create({ area: "south" })];
  await expect(deletion).rejects.toMatchObject(TOO_LARGE);
  await neighbour;
  expect([await db.kinds.project.count(), await db.kinds.photo.count({ project })]).toEqual([2, 100]);

  await db.kinds.photo.deleteAll({ project }, { batchSize: 100 });
  await db.kinds.project.delete(project);
  expect((await db.verify()).problems).toEqual([]);
});

test("rolls a transaction back even if its callback has caught the error", async () => {
  const { db } = await open();
  let isCaught = false;
  const numbers = times(20_000, (at) => at);
  const transaction = db.transact(async ({ kinds }) => {
    try {
      for (let count = 0; count < 100; count += 1) await kinds.list.create({ numbers });
    } catch {
      isCaught = true;
    }
  });
  await expect(transaction).rejects.toMatchObject(TOO_LARGE);
  expect([isCaught, await db.kinds.list.count()]).toEqual([true, 0]);
});

test("counts the entries that a transaction only reads", async () => {
  const { db } = await open();
  const photos = await Promise.all(times(100, () => db.kinds.photo.create({ image })));
  const transaction = db.transact(async ({ kinds }) => {
    for (const uuid of photos) await kinds.photo.get(uuid);
  });
  await expect(transaction).rejects.toMatchObject(TOO_LARGE);
});

test("counts only the last of many writes to one attribute", async () => {
  const { db } = await open();
  const photo = await db.kinds.photo.create({});
  await db.transact(async ({ kinds }) => {
    for (let count = 1; count <= 100; count += 1) await kinds.photo.modify(photo, { image: image.subarray(count) });
  });
});

test("spreads large concurrent transactions over several commits, in their order", async () => {
  const { db } = await open();
  const commit = vi.spyOn(WriteBatch.prototype, "commit");
  onTestFinished(() => commit.mockRestore());
  const order: number[] = [];
  await Promise.all(
    times(12, (at) => db.transact(({ kinds }) => kinds.photo.create({ image }).then(() => order.push(at)))),
  );
  expect(order).toEqual(times(12, (at) => at));
  expect(commit.mock.calls.length).toBeGreaterThanOrEqual(4);
});
