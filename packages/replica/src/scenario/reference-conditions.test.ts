// These tests cover conditions on referenced entries, in queries, totals, transactions and live queries.
import { expect, onTestFinished, test } from "vitest";
import { defineKinds, type KindWhere, openReplica, REMOVE } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

const kinds = defineKinds({
  town: { name: { type: "string", unique: true } },
  customer: { town: { reference: "town" }, name: { type: "string", index: true } },
  order: { customer: { reference: "customer" }, cents: { type: "integer", ordered: true } },
});

const open = async () => {
  const db = await openReplica({ storage: countingStorage(), kinds });
  onTestFinished(() => db.close());
  const { town, customer, order } = db.kinds;
  const [bern, basel] = [await town.create({ name: "Bern" }), await town.create({ name: "Basel" })];
  const [ann, bob] = [await customer.create({ name: "Ann", town: bern }), await customer.create({ town: basel })];
  await order.create({ customer: ann, cents: 1 });
  await order.create({ customer: bob, cents: 20 });
  return { db, bern, ann, bob, ...db.kinds };
};

const IN_BERN = { customer: { where: { town: { where: { name: "Bern" } } } } };

test("a condition on referenced entries uses indexes on both the referring and the referenced kinds", async () => {
  const { db, bob, order } = await open();
  await db.transact(async (tx) => {
    for (let at = 0; at < 300; at += 1) {
      await tx.kinds.customer.create({ name: `customer ${at}` });
      await tx.kinds.order.create({ customer: bob });
    }
  });
  const reads = await readsOf(async () => {
    expect(await order.query({ where: IN_BERN, total: true })).toMatchObject({ total: 1 });
    expect(await order.sum("cents", { where: IN_BERN })).toBe(1);
  });
  expect(reads.entries + reads.others).toBeLessThan(30);
  expect(await order.explain({ where: IN_BERN })).toMatchObject({
    index: "customer",
    references: [{ attribute: "customer", plan: { index: "town", references: [{ plan: { index: "name" } }] } }],
  });
});

test("sorted pages that are filtered by a referenced entry are complete, even with many tied or missing sort values", async () => {
  const { db, ann, bob, order } = await open();
  await db.transact(async (tx) => {
    for (let at = 0; at < 600; at += 1)
      await tx.kinds.order.create({ customer: at % 2 ? ann : bob, cents: at % 9 === 0 ? undefined : at % 7 });
  });
  for (const reverse of [false, true]) {
    const options = { where: IN_BERN, orderBy: "cents", missing: "last", reverse } as const;
    const all = (await order.query(options)).entries.map(({ uuid }) => uuid);
    const paged = [];
    let after: string | undefined;
    do {
      const page = await order.query({ ...options, limit: 40, after });
      paged.push(...page.entries.map(({ uuid }) => uuid));
      after = page.next;
    } while (after);
    expect(all).toHaveLength(301);
    expect(paged).toEqual(all);
  }
});

test("a transaction sees its own changes to the referenced entries", async () => {
  const { db, bern, ann, bob } = await open();
  await db.transact(async ({ kinds: { customer, order } }) => {
    await customer.modify(bob, { town: bern });
    await customer.modify(ann, { town: REMOVE });
    expect(await order.sum("cents", { where: IN_BERN })).toBe(20);
    expect(await order.deleteAll(IN_BERN)).toBe(1);
  });
});

test("live queries and live totals update when referenced entries change", async () => {
  const { bern, bob, customer, order, town } = await open();
  const results = order.live({ where: IN_BERN })[Symbol.asyncIterator]();
  const totals = order.liveTotals({ where: IN_BERN, of: "cents" })[Symbol.asyncIterator]();
  const next = async () => [(await results.next()).value.entries.length, (await totals.next()).value[0].sum];
  expect(await next()).toEqual([1, 1]);
  await customer.modify(bob, { town: bern });
  expect(await next()).toEqual([2, 21]);
  await order.create({ customer: bob, cents: 300 });
  expect(await next()).toEqual([3, 321]);
  await town.modify(bern, { name: "Berne" });
  expect(await next()).toEqual([0, 0]);
  await Promise.all([results.return?.(), totals.return?.()]);
});

test("a condition on a referenced entry is validated against that entry's kind", async () => {
  const { order } = await open();
  const invalid = { code: "invalid_argument" };
  // @ts-expect-error a customer has no cents
  await expect(order.count({ customer: { where: { cents: 1 } } })).rejects.toMatchObject(invalid);
  // @ts-expect-error cents is not a reference
  await expect(order.count({ cents: { where: {} } })).rejects.toMatchObject(invalid);
  await expect(order.count({ or: Array(17).fill(IN_BERN) })).rejects.toMatchObject(invalid);
  // Conditions whose type does not mention the other kinds are still accepted.
  const where: KindWhere<(typeof kinds)["order"]> = { cents: 1 };
  expect(await order.count(where)).toBe(1);
});
