// A node applies an upload whose response is lost, and somebody undoes the upload before the client repeats it.
import { describe, expect, test } from "vitest";
import { syncWithin } from "../testing/one-device.js";
import { jpeg, photoWorld, storedFile } from "../testing/photo-world.js";

const DAY_MS = 86_400_000;

describe.each([
  { write: "a first file", before: undefined, after: "new" },
  { write: "a replacement", before: "old", after: "new" },
  { write: "a removal", before: "old", after: undefined },
])("$write whose response was lost", ({ after, before }) => {
  const setUp = async () => {
    const shop = await photoWorld();
    const { comment, comments, db, device, id, node, onNode } = shop;
    const undo = () => comments.modify(id, { photo: before === undefined ? undefined : storedFile(before) });
    const write = () => (after ? comment.putFile(id, "photo", jpeg(after)) : comment.deleteFile(id, "photo"));
    await undo();
    await db.sync();
    const restore = await node.backUp();
    const { intercept } = device;
    device.intercept = async (deliver) => Promise.reject(await deliver());
    await write();
    await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
    device.intercept = intercept;
    expect(await onNode()).toBe(after);
    await undo();
    const expectAfterSync = async (text: string | undefined) => {
      await syncWithin(db, 4);
      expect(db.status()).toMatchObject({ unsent: 0, rejected: [] });
      expect(await (await comment.getFile(id, "photo"))?.text()).toBe(text);
    };
    return { ...shop, expectAfterSync, restore, write };
  };

  test("stays undone, until the user writes it again", async () => {
    const { expectAfterSync, write } = await setUp();
    await expectAfterSync(before);
    await write();
    await expectAfterSync(after);
  });

  test("stays undone on a node that replaces the first one", async () => {
    const { device, expectAfterSync, world } = await setUp();
    device.node = await world.addNode();
    await expectAfterSync(before);
  });

  test("stays undone after the purge", async () => {
    const { expectAfterSync, node, world } = await setUp();
    world.nowMs += 20 * DAY_MS;
    await node.db.purge();
    expect(node.db.status().totals.tombstones).toBe(0);
    await expectAfterSync(before);
  });

  test.for(["moved", "deleted"])("is confirmed although its entry has been %s since", async (change) => {
    const { db, node, task, world } = await setUp();
    await (change === "moved" ? node.db.kinds.task.modify(task, { area: "south" }) : node.db.kinds.task.delete(task));
    await syncWithin(db, 4);
    expect([db.status().unsent, db.status().rejected, world.rejections]).toEqual([0, [], []]);
  });

  test("is applied again if a restore has lost it", async () => {
    const { expectAfterSync, restore } = await setUp();
    await restore();
    await expectAfterSync(after);
  });
});
