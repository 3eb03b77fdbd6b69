// Tests what a client does with its confirmed transactions after a restore with `rejectReplays`.
import { expect, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import type { TestNode } from "../testing/sync-world.js";

const setUp = async () => {
  const all = await oneDevice(1);
  const other = await all.world.addNode();
  const backup: Uint8Array[] = [];
  for await (const bytes of all.node.db.backup()) backup.push(bytes.slice());
  await all.db.sync();
  await all.db.kinds.task.delete(all.id);
  await all.db.sync();
  const rollBack = ({ db }: TestNode) =>
    db.restore({ backup: ReadableStream.from(backup), discardLocalChanges: true, rejectReplays: true });
  return { ...all, other, rollBack };
};

test("a rolled-back transaction is rejected and can be retried, while new work is accepted", async () => {
  const { node, db, rollBack } = await setUp();
  for (const _time of [1, 2]) await rollBack(node);
  await node.restart();
  await db.kinds.task.create({ area: "north", title: "new" });
  await db.sync();
  expect([db.status().rejected, await node.db.kinds.task.count()]).toMatchObject([[{ code: "rolled_back" }], 2]);
  await db.retry(db.status().rejected[0]?.id as string);
  await db.sync();
  expect(await node.db.kinds.task.count()).toBe(1);
});

test.for([true, false])("another node rejects the replay only if it had the transaction (%s)", async (hadIt) => {
  const { world, other, device, db, rollBack } = await setUp();
  if (hadIt) await world.meet();
  await rollBack(other);
  device.node = other;
  await db.sync();
  expect([await db.kinds.task.count(), db.status().rejected.length]).toEqual(hadIt ? [1, 1] : [0, 0]);
});
