// These tests cover sorting by several keys and by metadata, entries that lack a sort value, and the total count that
// is returned with a page.
import { memoryStorage } from "@concordat/storage";
import { expect, expectTypeOf, onTestFinished, test } from "vitest";
import { connect, defineKinds, openReplica, type Uuid } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

const kinds = defineKinds({
  order: {
    shop: { type: "string", indexWith: ["cents"] },
    cents: { type: "integer", required: true, ordered: true },
    createdAt: { type: "string" },
  },
  note: { text: { type: "string" } },
});

const open = async () => {
  const db = await openReplica({ storage: countingStorage(), kinds });
  onTestFinished(() => db.close());
  return db;
};

const INVALID = { code: "invalid_argument" };

test("sorting by two attributes reads only the entries on the page, even if many tie on the first attribute", async () => {
  const db = await open();
  await db.transact(async (tx) => {
    for (let at = 0; at < 1_200; at += 1) await tx.kinds.order.create({ shop: `shop ${at % 2}`, cents: at });
  });
  const options = { orderBy: ["shop", { attribute: "cents", direction: "desc" }], limit: 3 } as const;
  const first = await db.kinds.order.query(options);
  const reads = await readsOf(async () => {
    const { entries } = await db.kinds.order.query({ ...options, after: first.next });
    expect(entries.map(({ attributes }) => attributes.cents)).toEqual([1_192, 1_190, 1_188]);
  });
  expect(reads.entries + reads.others).toBeLessThan(20);
  expect(await db.kinds.order.explain(options)).toMatchObject({ index: "shop", thenBy: ["cents"], sorts: false });
  await expect(db.kinds.order.query({ orderBy: ["shop", "cents"], after: first.next })).rejects.toMatchObject(INVALID);
});

test("the creation time is not confused with an attribute of the same name, even in a live query", async () => {
  const { order } = (await open()).kinds;
  const older = await order.create({ cents: 1, createdAt: "z" });
  const newer = await order.create({ cents: 2, createdAt: "a" });
  expect((await order.first({ orderBy: "createdAt" }))?.uuid).toBe(newer);
  expect((await order.first({ orderBy: { meta: "createdAt" } }))?.uuid).toBe(older);
  const seen: (Uuid | undefined)[] = [];
  for await (const { entries } of order.live({ orderBy: { meta: "modifiedAt", direction: "desc" }, limit: 1 })) {
    if (seen.push(entries[0]?.uuid) === 2) break;
    await order.modify(older, { cents: 3 });
  }
  expect(seen).toEqual([newer, older]);
});

test("an entry that lacks a required value comes last in both directions, instead of sorting as 0", async () => {
  const db = await open();
  const { order } = db.kinds;
  const old = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => old.close());
  const lacking = await old.create({ kind: "order" });
  connect(old, db);
  await db.waitFor(old.token());
  const [refund, sale] = [await order.create({ cents: -5 }), await order.create({ cents: 5 })];
  const uuids = async (options: Parameters<typeof order.query>[0]): Promise<Uuid[]> =>
    (await order.query({ orderBy: "cents", ...options })).entries.map(({ uuid }) => uuid);
  expect(await uuids({})).toEqual([refund, sale, lacking]);
  expect(await uuids({ reverse: true })).toEqual([sale, refund, lacking]);
  expect(await uuids({ missing: "omit" })).toEqual([refund, sale]);
  expect(await order.max("cents")).toBe(5);
});

test("sorted queries and counts inside a transaction include the transaction's own writes", async () => {
  const db = await open();
  await db.kinds.order.create({ shop: "a", cents: 1 });
  await db.transact(async ({ kinds: { order } }) => {
    await order.create({ shop: "a", cents: 2 });
    await order.create({ cents: 3 });
    const page = await order.query({ orderBy: ["shop", "cents"], reverse: true, limit: 1, total: true });
    expect([page.entries[0]?.attributes.cents, page.total]).toEqual([2, 3]);
  });
});

test("getMany and a condition on the UUID return only entries of the kind", async () => {
  const { order, note } = (await open()).kinds;
  const [one, other] = [await order.create({ cents: 1 }), await note.create({ text: "" })];
  await order.create({ cents: 2 });
  const found = await order.getMany([other, one]);
  expectTypeOf(found[0]?.attributes.cents).toEqualTypeOf<number | undefined>();
  expect(found.map((entry) => entry?.attributes.cents)).toEqual([undefined, 1]);
  const where = { $meta: { uuid: { in: [one.toUpperCase(), other] } } };
  expect((await order.query({ where })).entries.map(({ uuid }) => uuid)).toEqual([one]);
  expect(await order.explain({ where })).toMatchObject({ index: "@uuid" });
  expect(await order.count({ $meta: { createdAt: { gte: new Date(0) }, uuid: { ne: one } } })).toBe(1);
});

test("an integer sum throws if it would lose precision, but the minimum and maximum are still available", async () => {
  const { order } = (await open()).kinds;
  for (const cents of [Number.MAX_SAFE_INTEGER, 2]) await order.create({ shop: "a", cents });
  await expect(order.sum("cents")).rejects.toMatchObject(INVALID);
  expect(await order.min("cents", { by: "shop" })).toEqual(new Map([["a", 2]]));
  await order.create({ shop: "a", cents: -Number.MAX_SAFE_INTEGER });
  expect(await order.sum("cents")).toBe(2);
  for await (const [row] of order.liveTotals({ of: "cents" })) {
    expect(row?.sum).toBe(2);
    break;
  }
});

test("malformed sort keys and conditions on metadata are rejected", async () => {
  const { order } = (await open()).kinds;
  // @ts-expect-error the attribute is not declared
  await expect(order.query({ orderBy: ["shop", "price"] })).rejects.toMatchObject(INVALID);
  // @ts-expect-error the direction is misspelled
  await expect(order.query({ orderBy: { attribute: "shop", direction: "down" } })).rejects.toMatchObject(INVALID);
  // @ts-expect-error there is no such metadata
  await expect(order.query({ orderBy: { meta: "version" } })).rejects.toMatchObject(INVALID);
  // @ts-expect-error there is no such metadata
  await expect(order.count({ $meta: { version: "1" } })).rejects.toMatchObject(INVALID);
  await expect(order.query({ orderBy: ["shop", "shop"] })).rejects.toMatchObject(INVALID);
  await expect(order.count({ $meta: { createdAt: { gt: "2026-01-01" } } })).rejects.toMatchObject(INVALID);
  expect(() => order.live({ total: true })).toThrow(expect.objectContaining(INVALID));
});
