// Tests devices that resend in many requests to a node which has their receipts, but not all of their writes.
import { internalsOf } from "@concordat/replica/internal";
import { expect, test, vi } from "vitest";
import { syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";

const EDIT_COUNT = 6;

test.for([
  { situation: "two devices take turns", deviceCount: 2, hasUploads: false },
  { situation: "uploads separate one device's edits", deviceCount: 1, hasUploads: true },
])("a node waits only once for a partly replicated write if $situation", async ({ deviceCount, hasUploads }) => {
  const { addDevice, id, node: first, task, world } = await photoWorld({ replicationTimeoutMs: 50 });
  Object.assign(world.options.replica ?? {}, { chunk: { entriesMax: 1, bytesMax: 1_000_000 } });
  await first.restart(world.options.replica?.kinds);
  const second = await world.addNode();
  const openDevice = async () => {
    const device = addDevice();
    return { device, db: await device.open() };
  };
  const devices = await Promise.all(Array.from({ length: deviceCount }, openDevice));
  for (let edit = 1; edit <= EDIT_COUNT;) {
    for (const { db } of devices) {
      world.nowMs += 1_000;
      await db.sync();
      if (hasUploads) await db.kinds.comment.putFile(id, "photo", jpeg(`Photo ${edit}`));
      await db.kinds.task.modify(task, { title: `Edit ${edit}` });
      await db.sync();
      edit += 1;
    }
  }
  // A pull sends entries in the order of their last change, so these writes put the receipts far ahead of the task.
  for (let at = 0; at < 100; at += 1) await first.db.kinds.salary.create({});
  await first.db.kinds.task.modify(task, { votes: { increment: 1 } });
  await world.pull(second, first, 60);
  expect((await second.db.kinds.task.get(task))?.attributes.title).toBe("Depot");
  for (const { db, device } of devices) {
    device.node = second;
    device.failNextWrite("lose-request");
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  }

  const waitForRows = vi.spyOn(internalsOf(second.db), "waitForRows");
  await Promise.all(devices.map(({ db }) => syncWithin(db, 1_000)));
  expect((await second.db.kinds.task.get(task))?.attributes.title).toBe(`Edit ${EDIT_COUNT}`);
  expect(world.rejections).toEqual([]);
  expect(waitForRows.mock.calls.filter(([, options]) => options?.timeoutMs).length).toBe(1);
});
