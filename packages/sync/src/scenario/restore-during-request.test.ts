// Tests requests that are open while the node is restored. The client's token was checked against the former database.
import { expect, onTestFinished, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";
import { trackerWorld } from "../testing/tracker-world.js";

test("a device with an open long poll resends its writes after a restore", async () => {
  const { world, node, device } = await oneDevice(0);
  const restore = await node.backUp();
  const db = await device.openTab({ autoSync: true });
  await db.kinds.task.create({ area: "north", title: "Sold" });
  await db.sync();
  await expect.poll(() => world.waitingRequests).toBe(1);
  const heard = device.heard.length;
  await restore();
  await expect.poll(() => device.heard.length).toBeGreaterThan(heard);
  await db.sync();
  expect([await node.db.kinds.task.count(), db.status().rejected, world.logged]).toEqual([1, [], []]);
});

test.for(["subscriptionsOf", "the wait"])(
  "a restore during %s ends a long poll that has no entries",
  async (moment) => {
    const subscriptionsOf = async (): Promise<never[]> => {
      if (moment === "subscriptionsOf") await restore();
      return [];
    };
    const { grant, node, world } = await trackerWorld({ subscriptionsOf });
    onTestFinished(() => world.close());
    const restore = await node.backUp();
    grant("ann", { reads: [] });
    let status: number | undefined;
    void node.post("ann", { waitMs: 25_000 }).then((response) => {
      status = response.status;
    });
    if (moment === "the wait") {
      await expect.poll(() => world.waitingRequests).toBe(1);
      await restore();
    }
    await expect.poll(() => status !== undefined || (moment !== "the wait" && world.waitingRequests > 0)).toBe(true);
    expect(status).toBe(503);
  },
);

test("a transaction that was queued behind a restore is applied only after the device's earlier writes", async () => {
  const { world, node, device } = await oneDevice(0);
  const restore = await node.backUp();
  const db = await device.openTab();
  const id = await db.kinds.task.create({ area: "north", title: "Open" });
  await db.sync();
  await db.kinds.task.modify(id, { title: "Paid" });
  const { transact } = node.db;
  let restoring: Promise<unknown> | undefined;
  // With two transactions, the node first looks for their receipts, and the restore follows that step.
  await db.kinds.task.create({ area: "north", title: "Next" });
  node.db.transact = (async (...parameters: Parameters<typeof transact>) => {
    const outcome = await transact(...parameters);
    restoring ??= restore();
    await restoring;
    return outcome;
  }) as typeof transact;
  await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
  expect(await node.db.kinds.task.count()).toBe(0);
  await db.sync();
  expect([(await node.db.kinds.task.get(id))?.attributes.title, world.rejections]).toEqual(["Paid", []]);
});

test.for(["the first photo", "a second photo"])(
  "%s of a new entry survives a restore during its upload",
  async (photo) => {
    const { world, node, db, comment, task, onNode } = await photoWorld();
    const restore = await node.backUp();
    const id = await comment.create({ task });
    if (photo === "a second photo") await comment.putFile(id, "photo", jpeg("blurred"));
    await db.sync();
    const { handle } = node;
    node.handle = async (request) => {
      if (request.method !== "PUT") return handle(request);
      node.handle = handle;
      const bytes = new Uint8Array(await request.arrayBuffer());
      const pull = async (stream: ReadableStreamDefaultController): Promise<void> => {
        await restore();
        stream.enqueue(bytes);
        stream.close();
      };
      const body = new ReadableStream({ pull }, { highWaterMark: 0 });
      return handle(new Request(request.url, { method: "PUT", headers: request.headers, body, duplex: "half" }));
    };
    await comment.putFile(id, "photo", jpeg("sharp"));
    await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
    await db.sync();
    expect([await onNode(id), db.status().rejected, world.rejections]).toEqual(["sharp", [], []]);
  },
);
