// A node applies an upload whose response is lost, and somebody undoes the upload before the client repeats it.
import { REMOVE, type Uuid } from "@concordat/replica";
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
    const undo = () => comments.modify(id, { photo: before === undefined ? REMOVE : storedFile(before) });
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

describe("a removed file stays removed after an outage that outlasts the purge", () => {
  const setUp = async () => {
    const shop = await photoWorld();
    const { comment, comments, db, device, id, node, onNode, task, world } = shop;
    const others: Uuid[] = [];
    while (others.length < 65) others.push(await comments.create({ task }));
    await db.sync();
    const { intercept } = device;
    const startOutage = async (isDelivered: boolean): Promise<void> => {
      device.intercept = async (deliver) => Promise.reject(isDelivered && (await deliver()));
      await comment.putFile(id, "photo", jpeg("new"));
      await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
      device.intercept = intercept;
      await comments.modify(id, { photo: REMOVE });
      world.nowMs += 20 * DAY_MS;
      await node.db.purge();
    };
    const expectAfterSync = async (text: string | undefined): Promise<void> => {
      await syncWithin(db, 4);
      expect(db.status()).toMatchObject({ unsent: 0, rejected: [] });
      expect([await onNode(), node.db.status().losses ?? []]).toEqual([text, []]);
    };
    return { ...shop, expectAfterSync, others, startOutage };
  };

  test("although the user's other device has uploaded many files", async () => {
    const { addDevice, expectAfterSync, others, startOutage } = await setUp();
    await startOutage(true);
    const other = await addDevice().open();
    await other.sync();
    for (const uuid of others) await other.kinds.comment.putFile(uuid, "photo", jpeg(uuid));
    await other.sync();
    await expectAfterSync(undefined);
  });

  test("although the device first uploads the files that it has queued meanwhile", async () => {
    const { comment, expectAfterSync, others, startOutage } = await setUp();
    await startOutage(true);
    for (const uuid of others) await comment.putFile(uuid, "photo", jpeg(uuid));
    await expectAfterSync(undefined);
  });

  test("but an upload that never arrived is applied", async () => {
    const { comment, expectAfterSync, others, startOutage } = await setUp();
    await startOutage(false);
    for (const uuid of others) await comment.putFile(uuid, "photo", jpeg(uuid));
    await expectAfterSync("new");
  });
});
