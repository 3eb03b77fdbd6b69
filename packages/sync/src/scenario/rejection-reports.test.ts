// Tests that the server hears of rejections, and that a deleted product need not cause one.
import { systemClock } from "@concordat/replica";
import { expect, test } from "vitest";
import { createSync } from "../index.js";
import { oneDevice } from "../testing/one-device.js";
import { jpeg, photoWorld } from "../testing/photo-world.js";

test("a rejected transaction is reported with its writes, under one ID on every node", async () => {
  const { world, device, db } = await oneDevice(0);
  const other = await world.addNode();
  await db.sync();
  const uuid = await db.kinds.task.create({ area: "west", title: "Sale" });
  device.failNextWrite("lose-response");
  await db.sync().catch(() => undefined);
  device.node = other;
  await db.sync();
  expect(world.rejections).toMatchObject([
    { user: "ann", code: "area_not_writable", writes: [{ op: "create", uuid, changes: { title: { value: "Sale" } } }] },
    { id: world.rejections[0]?.id },
  ]);
});

test("a dependent is reported, however often a recovering node has held its request back", async () => {
  const { world, device, db } = await oneDevice(0);
  const other = await world.addNode();
  const task = await db.kinds.task.create({ area: "north", title: "Sale" });
  await db.kinds.comment.create({ task, text: "confirmed" });
  await db.sync();
  const uuid = await db.kinds.comment.create({ task, text: "unsent" });
  device.node = other;
  world.grant("ann", ["north"], { allows: ({ kind }) => kind !== "task" });
  for (let left = 5; left > 0; left -= 1) await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
  await world.meet();
  await db.sync();
  expect(world.rejections.map(({ writes }) => writes[0]?.uuid)).toEqual([task, uuid]);
});

test.for([false, true])("an erasure keeps an unsent report, unless discardUnsent is set: %s", async (discardUnsent) => {
  const { world, device, db } = await oneDevice(0);
  const task = await db.kinds.task.create({ area: "west", title: "Sale" });
  const comment = await db.kinds.comment.create({ task, text: "Line" });
  device.faultOf = ({ writes }) => (writes.some(({ withdrawn }) => withdrawn) ? "lose-request" : undefined);
  await db.sync().catch(() => undefined);
  await db.discard(db.status().rejected[0]?.id ?? "");
  await db.close({ erase: true, discardUnsent });
  device.faultOf = () => undefined;
  await (await device.openTab()).sync();
  expect(world.rejections.map(({ writes }) => writes[0]?.uuid)).toEqual(discardUnsent ? [task] : [task, comment]);
});

test("a rejected upload is reported with its reason, and a failed download is not", async () => {
  const { comment, db, id, node, world } = await photoWorld();
  world.grant("ann", ["north"], { allows: () => ({ reason: "No photos." }) });
  await comment.putFile(id, "photo", jpeg("tea"));
  await db.sync();
  await node.handle(new Request(`http://localhost/sync?entry=${id}&file=image`, { headers: { "x-session": "ann" } }));
  expect(world.rejections).toMatchObject([{ entry: id, attribute: "image", reason: "No photos.", writes: [] }]);
  expect(db.status().rejected).toMatchObject([{ message: "No photos." }]);
});

test.for([
  ["throws", () => Promise.reject(new Error("The callback has a bug.")), 1],
  ["never returns", () => new Promise(() => undefined), 0],
  ["is absent", undefined, 1],
] as const)("an onRejection that %s blocks no later sale, and no value is logged", async ([, onRejection, lines]) => {
  const clock = { ...systemClock, sleep: (ms: number, signal?: AbortSignal) => systemClock.sleep(ms / 100, signal) };
  const { world, node, db } = await oneDevice(0, { sync: { onRejection, clock } });
  world.logged.length = 0;
  for (const area of ["west", "north"]) await db.kinds.task.create({ area, title: "private" });
  await db.sync();
  expect([await node.db.kinds.task.count(), world.logged.length]).toEqual([1, lines]);
  expect(world.logged.join()).not.toContain("private");
});

test.for(["accept", undefined] as const)("with deletedReferences: %s", async (deletedReferences) => {
  const { world, node, id, db } = await oneDevice(1, { sync: { deletedReferences } });
  const foreign = await node.db.kinds.task.create({ area: "west", title: "Hidden" });
  await db.sync();
  for (const blockedBy of [id, foreign]) await db.kinds.task.create({ area: "north", title: "Sale", blockedBy });
  await db.kinds.comment.create({ task: id });
  for (const uuid of [id, foreign]) await node.db.kinds.task.delete(uuid);
  await db.sync();
  const kept = deletedReferences ? 1 : 0;
  expect([await node.db.kinds.task.count(), (await node.db.conflicts()).conflicts.length]).toEqual([kept, kept]);
  expect(world.rejections.map(({ code }) => code)).toEqual(Array(3 - kept).fill("entry_not_found"));
});

test("a site keeps a sale whose product headquarters has deleted", async () => {
  const { world, node, device, db } = await oneDevice(0, {
    replica: { area: "area" },
    sync: { deletedReferences: "accept" },
  });
  device.node = await world.addNode({ site: { reads: ["all", "north"], writes: ["north"] } });
  const product = await node.db.kinds.task.create({ area: "all", title: "Soup" });
  world.grant("ann", ["all", "north"], { writes: ["north"] });
  await world.meet();
  await db.sync();
  await db.kinds.task.create({ area: "north", title: "Sale", blockedBy: product });
  await node.db.kinds.task.delete(product);
  await world.meet();
  await db.sync();
  await world.meet();
  expect([db.status().rejected, (await node.db.conflicts()).conflicts.length]).toEqual([[], 1]);
});

test.for([{ deletedReferences: true }, { onRejection: "log" }])("the option %o is an error", async (options) => {
  const { node } = await oneDevice(0);
  const create = () => createSync(node.db, { rightsOf: () => undefined, ...options } as never);
  expect(create).toThrow(expect.objectContaining({ code: "invalid_argument" }));
});

test("withdrawn writes are reported, and are not applied", async () => {
  const { world, node, id } = await oneDevice(1);
  const operations = [{ op: "delete", kind: "task", uuid: id, changes: {} }];
  const writes = [{ number: 1, nonce: 1, operations: [], withdrawn: { code: "entry_invalid", operations } }];
  expect(await (await node.post("ann", { writes })).json()).toMatchObject({ last: 1 });
  expect(world.rejections).toMatchObject([{ user: "ann", code: "entry_invalid", writes: operations }]);
  expect(await node.db.kinds.task.count()).toBe(1);
});
