// Tests that a client's queue keeps moving despite slow connections, rejections, large values and failing callbacks.
import { isDeepStrictEqual } from "node:util";
import { ReplicaError } from "@concordat/replica";
import { StorageError } from "@concordat/storage";
import { expect, test, vi } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";

const large = (letter: string, length = 300_000): string => letter.repeat(length);

const fail = (error = new Error("The callback has a bug.")): never => {
  throw error;
};

test("the queue drains over a connection on which large requests time out", async () => {
  const { node, device, db } = await oneDevice(0);
  for (let at = 0; at < 25; at += 1) await db.kinds.task.create({ area: "north", title: large("x", 20_000) });
  device.faultOf = (request) => (JSON.stringify(request).length > 100_000 ? "lose-request" : undefined);
  await syncWithin(db, 15);
  expect(await node.db.kinds.task.count()).toBe(25);
});

test("the timeout of a request allows for uploading the largest transaction at 32 kbit/s", async () => {
  const { world, device } = await oneDevice(0);
  const sleep = vi.fn(world.clock.sleep);
  const db = await device.openTab({ ports: { clock: { ...world.clock, sleep } } });
  await db.kinds.task.create({ area: "north", title: large("x", 499_000) });
  device.failNextWrite("lose-request");
  await expect(db.sync()).rejects.toMatchObject({ code: "offline" });
  expect(sleep.mock.lastCall?.[0]).toBeGreaterThan(499_000 / 4);
});

test("a rejected queue is uploaded at most twice", async () => {
  const { device, db } = await oneDevice(0);
  for (let at = 0; at < 60; at += 1) await db.kinds.task.create({ area: "west", title: "x" });
  await db.sync();
  expect(db.status().rejected).toHaveLength(60);
  expect(device.sent.join("").match(/"create"/g)?.length).toBeLessThanOrEqual(120);
});

test.for([
  ["register", (letter: string) => ({ title: large(letter) })],
  [
    "map key",
    (letter: string) => ({ notes: { photo: { name: letter, data: new TextEncoder().encode(large(letter)) } } }),
  ],
] as const)("a large %s can be replaced, and a concurrent change is still detected", async ([, valued]) => {
  const { node, id, db } = await oneDevice(1);
  const expectStored = async (letter: string): Promise<void> => {
    await db.sync();
    const { attributes } = (await node.db.kinds.task.get(id)) ?? {};
    expect(isDeepStrictEqual(attributes, { ...attributes, ...valued(letter) })).toBe(true);
  };
  await db.sync();
  for (const letter of "ab") await db.kinds.task.modify(id, valued(letter));
  await expectStored("b");
  await node.db.kinds.task.modify(id, valued("c"));
  await db.kinds.task.modify(id, valued("d"));
  await expectStored("c");
  expect(db.status().rejected.map(({ code }) => code)).toEqual(["version_mismatch"]);
  await db.retry(db.status().rejected[0]?.id as string);
  await expectStored("d");
});

test.for([1, 120])(
  "%i transactions for which allows throws are rejected once it answers for another",
  async (count) => {
    const { world, node, ids, db } = await oneDevice(count);
    world.grant("ann", ["north"], { allows: ({ after }) => after !== undefined || fail() });
    await db.sync();
    for (const uuid of ids) await db.kinds.task.delete(uuid);
    await expect(syncWithin(db, 6)).rejects.toMatchObject({ code: "server_error" });
    expect(db.status()).toMatchObject({ unsent: count, rejected: [] });
    await db.kinds.task.create({ area: "north", title: "later" });
    await syncWithin(db, 2);
    expect(db.status().rejected.map(({ code }) => code)).toEqual(ids.map(() => "check_failed"));
    expect(await node.db.kinds.task.count()).toBe(count + 1);

    world.grant("ann", ["north"]);
    await db.retry(db.status().rejected[0]?.id as string);
    await db.sync();
    expect(await node.db.kinds.task.count()).toBe(count);
  },
);

test.for([
  ["a brief failure of allows", 3, new Error("timeout")],
  ["a failure of the storage", 12, new StorageError("store_closed", "closed")],
] as const)("%s rejects nothing", async ([, attempts, error]) => {
  const { world, node, id, db } = await oneDevice(1);
  world.grant("ann", ["north"], { allows: ({ after }) => after !== undefined || fail(error) });
  await db.sync();
  await db.kinds.task.delete(id);
  await db.kinds.task.create({ area: "north", title: "later" });
  await expect(syncWithin(db, attempts)).rejects.toMatchObject({ code: "server_error" });
  world.grant("ann", ["north"]);
  await db.sync();
  expect([db.status().rejected, await node.db.kinds.task.count()]).toEqual([[], 1]);
});

test.for([
  new StorageError("store_full", "The disk is full."),
  new StorageError("store_corrupt", "A page is damaged."),
  new ReplicaError("database_corrupt", "Some entries are unreadable."),
])("the server is unavailable, and rejects nothing, while its database fails with $code", async (error) => {
  const { db } = await oneDevice(0, { sync: { rightsOf: () => fail(error) } });
  await db.kinds.task.create({ area: "north", title: "Sale" });
  await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
  expect(db.status()).toMatchObject({ unsent: 1, rejected: [] });
});

test("a failure of rightsOf rejects nothing", async () => {
  const { db } = await oneDevice(0, { sync: { rightsOf: () => fail(new ReplicaError("entry_not_found", "gone")) } });
  for (const title of ["first", "later"]) await db.kinds.task.create({ area: "north", title });
  await expect(syncWithin(db, 12)).rejects.toMatchObject({ code: "server_error" });
  expect(db.status()).toMatchObject({ unsent: 2, rejected: [] });
});
