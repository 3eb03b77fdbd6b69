// Transactions that exceed the budget of the smallest supported heap, through each way in which they can grow.
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { imitateSmallHeap } from "../../../../scripts/testing/small-heap.js";
import { WriteBatch } from "../batch/write-batch.js";
import { defineKinds, openReplica, type Uuid } from "../index.js";

const kinds = defineKinds({
  project: { area: { type: "string", index: true }, name: { type: "string" } },
  photo: { project: { reference: "project", belongs: "cascade" }, image: { type: "bytes" } },
  scan: { project: { reference: "project" }, image: { type: "bytes" } },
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

test.for(["photo", "scan"] as const)(
  "rejects the deletion of a project with many large entries of the kind %s",
  async (name) => {
    const { db, project } = await open();
    const kind = db.kinds[name] as typeof db.kinds.photo;
    for (let count = 0; count < 20; count += 1) await kind.create({ project, image });
    const [deletion, neighbour] = [db.kinds.project.delete(project), db.kinds.project.create({ area: "south" })];
    await expect(deletion).rejects.toMatchObject(TOO_LARGE);
    await neighbour;
    expect([await db.kinds.project.count(), await kind.count({ project })]).toEqual([2, 20]);

    await kind.deleteAll({ project }, { batchSize: 100 });
    await db.kinds.project.delete(project);
    expect((await db.verify()).problems).toEqual([]);
  },
);

test("rejects the move of a project with many photos, and moves a project with a few", async () => {
  const { db, project } = await open();
  const photos = await Promise.all(times(20, () => db.kinds.photo.create({ project, image })));
  await expect(db.kinds.project.modify(project, { area: "south" })).rejects.toMatchObject(TOO_LARGE);
  expect((await db.kinds.project.get(project))?.attributes.area).toBe("north");
  await db.kinds.project.modify(project, { name: "Bridge" });

  for (const uuid of photos.slice(10)) await db.kinds.photo.delete(uuid);
  await db.kinds.project.modify(project, { area: "south" });
  expect(await db.get(photos[0] as Uuid)).toMatchObject({ attributes: { area: "south" } });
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
