import { randomUUID } from "node:crypto";
import type { Uuid } from "@concordat/crdt";
import { expect, onTestFinished, test, vi } from "vitest";
import { defineKinds } from "../api/entry-kinds.js";
import { openReplica } from "../open-replica.js";
import { connect } from "../replication/in-process/connect.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";
import { exposedStorage, rawRows } from "../testing/raw-rows.js";
import { writeReceipt } from "../transaction/client-writes.js";

const kinds = defineKinds({
  product: { title: { type: "string" } },
  order: {
    number: { type: "string", unique: true },
    status: { type: "string", index: true },
    product: { reference: "product" },
  },
});

const open = async () => {
  const storage = exposedStorage(countingStorage());
  const db = await openReplica({ storage, kinds });
  onTestFinished(() => db.close());
  return { db, getMany: vi.spyOn(storage.store, "getMany") };
};

test("a transaction reads each key once", async () => {
  const { db, getMany } = await open();
  const product = await db.kinds.product.create({ title: "Tea" });
  getMany.mockClear();
  await db.transact(async (tx) => {
    for (const number of ["1", "2", "é"]) await tx.kinds.order.create({ number, status: "open", product });
  });
  const keys = getMany.mock.calls.flatMap(([some]) => some.map(String));
  expect(keys.length).toBeGreaterThan(5);
  expect(keys).toEqual([...new Set(keys)]);
});

test("a loop that only creates entries lets the store yield to the event loop", async () => {
  const { db, getMany } = await open();
  await db.transact(async (tx) => {
    getMany.mockClear();
    for (let at = 0; at < 300; at += 1) await tx.kinds.product.create({});
    expect(getMany).toHaveBeenCalledTimes(2);
  });
});

test("the kinds of a transaction can be listed and copied, although they are created on demand", async () => {
  const { db } = await open();
  await db.transact((tx) => {
    const { order } = tx.kinds;
    expect(["product" in tx.kinds, "other" in tx.kinds]).toEqual([true, false]);
    expect(Object.keys(tx.kinds)).toEqual(["product", "order"]);
    expect({ ...tx.kinds }.order).toBe(order);
  });
});

test("the first list of conflicts skips the references of live targets, and finds all other references", async () => {
  const { db } = await open();
  // Each digit starts the UUID of a target. The targets with odd digits do not exist.
  const referencesByDigit = [900, 2, 1, 1, 600, 7, 3, 1];
  await db.transact(async (tx) => {
    for (const [digit, count] of referencesByDigit.entries()) {
      const uuid = `${digit}0000000-0000-4000-8000-000000000000` as Uuid;
      if (digit % 2 === 0) await tx.kinds.product.create({}, { uuid });
      for (let at = 0; at < count; at += 1) await tx.kinds.order.create({ product: uuid });
    }
  });
  const { others } = await readsOf(async () => expect((await db.conflicts()).conflicts).toHaveLength(11));
  expect(others).toBeLessThan(400);
});

test("removing a kind from the schema removes its index rows", async () => {
  const storage = exposedStorage();
  const first = await openReplica({ storage, kinds });
  await first.kinds.order.create({ number: "1", status: "open" });
  await first.close();
  const second = await openReplica({ storage, kinds: { product: kinds.product } });
  onTestFinished(() => second.close());
  await vi.waitFor(async () => expect((await rawRows(storage.store)).u).toEqual([]));
  expect((await second.verify()).problems).toEqual([]);
});

test("new entries cost one search for their children, or none if their UUIDs are random", async () => {
  const onScan = vi.fn();
  const area = { type: "string" } as const;
  const family = defineKinds({ order: { area }, line: { order: { reference: "order", belongs: "cascade" } } });
  const db = await openReplica({ storage: countingStorage(onScan), kinds: family, area: "area" });
  onTestFinished(() => db.close());
  const countScans = async (uuid?: Uuid): Promise<number> => {
    onScan.mockClear();
    await db.transact(async (tx) => {
      await tx.kinds.line.create({ order: await tx.kinds.order.create({ area: "north" }, { uuid }) });
      await writeReceipt(tx, randomUUID() as Uuid, 1);
    });
    return onScan.mock.calls.length;
  };
  // The first writes may overlap with the background jobs of a new node.
  await expect.poll(() => countScans()).toBe(0);
  await expect.poll(() => countScans(randomUUID() as Uuid)).toBe(1);
});

test("a pull validates the attributes that a partner has changed, and no others", async () => {
  const validate = vi.fn((value: unknown) => (value === "" ? { issues: [{ message: "is empty" }] } : { value }));
  const openNode = async (title: object) => {
    const db = await openReplica({
      storage: countingStorage(),
      area: "area",
      kinds: {
        product: { area: { type: "string" }, title: { type: "string", ...title }, stock: { merge: "counter" } },
        line: { product: { reference: "product", belongs: "cascade" } },
      },
    });
    onTestFinished(() => db.close());
    return db;
  };
  const writer = await openNode({});
  const reader = await openNode({ validate: { "~standard": { version: 1, vendor: "test", validate } } });
  const tea = await writer.kinds.product.create({ area: "north", title: "Tea", stock: 9 });
  connect(writer, reader);
  const write = async (changes: Parameters<typeof writer.kinds.product.modify>[1]) => {
    validate.mockClear();
    await writer.kinds.product.modify(tea, changes);
    await reader.waitFor(writer.token());
  };
  await write({ stock: 100 });
  await write({ stock: { increment: -1 } });
  await write({ stock: { increment: -1 } });
  expect(validate).not.toHaveBeenCalled();
  await write({ title: "", stock: { increment: -1 } });
  expect((await reader.conflicts()).conflicts).toMatchObject([{ kind: "invalid", uuid: tea }]);
});
