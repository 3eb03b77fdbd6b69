import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, test } from "vitest";
import { connect, defineKinds, type KindReplica, type KindTransaction, openReplica, type Uuid } from "../index.js";

const kinds = defineKinds({
  product: {
    name: { type: "string", required: true, unique: true },
    code: { type: "string", unique: true },
    price: { type: "number", default: 1 },
    stock: { merge: "counter" },
    tags: { merge: "set", type: "string" },
  },
  order: {
    product: { reference: "product" },
    status: { type: "string", default: "open", index: true },
    total: { type: "integer" },
    placedAt: { type: "date", ordered: true },
    notes: { merge: "map", type: "string" },
  },
});

type Shop = KindReplica<typeof kinds>;
const open = (): Promise<Shop> => openReplica({ storage: memoryStorage(), kinds });

let shop: Shop;

beforeEach(async () => {
  shop = await open();
});

afterEach(async () => {
  expect((await shop.verify()).problems).toEqual([]);
  await shop.close();
});

test("save updates the entry that has the same unique value, or creates an entry if there is none", async () => {
  const { product } = shop.kinds;
  const tea = await product.save({ name: "Tea", price: 4, tags: ["hot"] });
  expect(await product.save({ name: "Tea", price: 5 })).toBe(tea);
  expect((await product.get(tea))?.attributes).toEqual({ name: "Tea", price: 5, tags: ["hot"] });
  await product.save({ name: "Green tea", code: "T1" }, { by: "name" });
  const green = await product.save({ name: "Matcha", code: "T1" }, { by: "code" });
  expect((await product.get(green))?.attributes.name).toBe("Matcha");
  // The entry's original name is available again, but the UUID derived from that name is not.
  expect(await product.save({ name: "Green tea" })).not.toBe(green);
  await product.delete(tea);
  expect(await product.save({ name: "Tea" })).not.toBe(tea);
  await expect(product.save({ name: "a", code: "b" })).rejects.toThrow("`by`");
  // @ts-expect-error it is not unique
  await expect(product.save({ name: "a" }, { by: "price" })).rejects.toMatchObject({ code: "invalid_change" });
  await shop.transact(async ({ kinds: of }) => {
    const [one, other] = [await of.product.save({ name: "Cup" }), await of.product.save({ name: "Cup", price: 9 })];
    expect(one).toBe(other);
  });
});

test("concurrent saves on two nodes create one entry", async () => {
  const other = await open();
  connect(other, shop);
  await other.waitFor(shop.token());
  for (const one of [shop, other]) await one.kinds.product.save({ name: "Tea", price: one === shop ? 1 : 2 });
  connect(shop, other);
  await Promise.all([shop.waitFor(other.token()), other.waitFor(shop.token())]);
  expect([await shop.kinds.product.count(), await other.kinds.product.count()]).toEqual([1, 1]);
  await other.close();
});

test("aggregates match manually computed results, with and without grouping, and inside a transaction", async () => {
  const orders = fc.array(
    fc.record(
      {
        status: fc.constantFrom("open", "paid", "sent"),
        total: fc.integer({ min: -5, max: 50 }),
        placedAt: fc.constantFrom(1, 2, 3).map((day) => new Date(Date.UTC(2026, 0, day))),
      },
      { requiredKeys: [] },
    ),
    { maxLength: 12 },
  );
  await fc.assert(
    fc.property(orders, orders, async (stored, written) => {
      const replica = await open();
      for (const one of stored) await replica.kinds.order.create(one);
      const expectTotals = async (
        of: Pick<KindTransaction<typeof kinds>["kinds"], "order">,
        all: typeof stored,
      ): Promise<void> => {
        const { order } = of;
        const shown = all.map((one) => ({ status: "open", ...one }));
        const paid = { status: { in: ["paid", "sent"] } };
        const totals = shown.flatMap(({ total = [] }) => total);
        const sumOf = (some: typeof shown): number => some.reduce((sum, { total = 0 }) => sum + total, 0);
        const groups = byStatus(shown);
        expect(await order.sum("total")).toBe(sumOf(shown));
        expect(await order.sum("total", { where: paid })).toBe(sumOf(shown.filter(({ status }) => status !== "open")));
        expect(await order.min("total")).toBe(totals.length ? Math.min(...totals) : undefined);
        const times = shown.flatMap(({ placedAt = [] }) => placedAt).map(Number);
        expect((await order.max("placedAt"))?.getTime()).toBe(times.length ? Math.max(...times) : undefined);
        const counts = await order.countBy("status");
        expect(counts).toEqual(new Map([...groups].map(([name, some]) => [name, some.length])));
        const sums = await order.sum("total", { by: "status" });
        for (const [name, some] of groups) expect(sums.get(name) ?? 0).toBe(sumOf(some));
      };
      await expectTotals(replica.kinds, stored);
      await replica.transact(async (transaction) => {
        for (const one of written) await transaction.kinds.order.create(one);
        await expectTotals(transaction.kinds, [...stored, ...written]);
      });
      await replica.close();
    }),
    { numRuns: 25 },
  );
});

const byStatus = <T extends { readonly status: string }>(all: readonly T[]): Map<string, T[]> => {
  const groups = new Map<string, T[]>();
  for (const one of all) groups.set(one.status, [...(groups.get(one.status) ?? []), one]);
  return groups;
};

test("aggregates reject non-numeric values and unknown attributes", async () => {
  const { product } = shop.kinds;
  await product.create({ name: "Tea" });
  // @ts-expect-error it is a text
  await expect(product.sum("name")).rejects.toMatchObject({ code: "invalid_argument" });
  // @ts-expect-error there is no such attribute
  await expect(product.sum("price", { by: "nme" })).rejects.toThrow('Did you mean "name"');
  // @ts-expect-error a condition belongs into `where`
  await expect(product.max("price", { name: "Tea" })).rejects.toThrow("`where: { name: … }`");
});

test("modifyAll and deleteAll each run as one transaction", async () => {
  const { order } = shop.kinds;
  for (let total = 0; total < 10; total += 1) await order.create({ total, status: total % 2 ? "paid" : "open" });
  expect(await order.modifyAll({ status: "paid", total: { lt: 6 } }, { status: "sent" })).toBe(3);
  expect(await order.deleteAll({ status: { in: ["sent", "open"] } })).toBe(8);
  expect(await order.count()).toBe(2);
  await expect(order.modifyAll({}, { total: "x" as never })).rejects.toMatchObject({ code: "entry_invalid" });
  await expect(order.deleteAll(undefined as never)).rejects.toMatchObject({ code: "invalid_argument" });
  await expect(order.deleteAll({ total: undefined as never })).rejects.toMatchObject({ code: "invalid_argument" });
  expect(await order.count()).toBe(2);
});

test("with batchSize, every match is written once, in transactions of that size", async () => {
  const { product } = shop.kinds;
  for (let price = 0; price < 25; price += 1) await product.create({ name: `p${price}`, price });
  const cheap = { price: { lt: 22 } };
  expect(await product.modifyAll(cheap, { stock: { increment: 1 } }, { batchSize: 5 })).toBe(22);
  const { entries } = await product.query({ where: cheap });
  expect(entries.map(({ attributes }) => attributes.stock)).toEqual(Array(22).fill(1));
  expect(new Set(entries.map(({ modifiedAt }) => JSON.stringify(modifiedAt))).size).toBe(5);
  expect(await product.deleteAll(cheap, { batchSize: 11 })).toBe(22);
  expect(await product.count()).toBe(3);
});

test("other writes run between batches, and an entry that no longer matches is kept", async () => {
  const { order } = shop.kinds;
  const uuids = await Promise.all(Array.from({ length: 10 }, () => order.create({ status: "paid" })));
  const deleting = order.deleteAll({ status: "paid" }, { batchSize: 2 });
  await order.modify(uuids.sort().at(-1) as Uuid, { status: "returned" });
  expect([await deleting, await order.count()]).toEqual([9, 1]);
});

test("batches select the same entries as one query if a validator converts the operand", async () => {
  const validate = (value: unknown) => ({ value: String(value).toLowerCase() });
  const type = { "~standard": { version: 1, vendor: "test", validate } } as const;
  const storage = memoryStorage();
  const earlier = await openReplica({ storage });
  for (const [at, city] of ["BERN", "bern", "bern", "bern"].entries())
    await earlier.create({ kind: "shop", city }, { uuid: `00000000-0000-4000-8000-00000000000${at}` as Uuid });
  await earlier.close();
  const later = await openReplica({ storage, kinds: { shop: { city: { type } } } });
  const remove = (): Promise<number> => later.kinds.shop.deleteAll({ city: "BERN" }, { batchSize: 1 });
  expect([await remove(), await remove()]).toEqual([4, 0]);
  await later.close();
});

test("a failed batch is rolled back, and earlier batches are kept", async () => {
  const { product } = shop.kinds;
  for (const name of ["a", "b", "c"]) await product.create({ name });
  await expect(product.modifyAll({}, { code: "same" }, { batchSize: 2 })).rejects.toThrow();
  expect(await product.count({ code: "same" })).toBe(0);
  await expect(product.modifyAll({}, { code: "same" }, { batchSize: 1 })).rejects.toThrow();
  expect(await product.count({ code: "same" })).toBe(1);
});

test("batches reject invalid options, missing conditions and a surrounding transaction", async () => {
  const { order } = shop.kinds;
  await order.create({});
  const invalid = { code: "invalid_argument" };
  for (const options of [{ batchSize: 0 }, { batchSize: 1.5 }, { batchSize: "5" }, { limit: 5 }])
    await expect(order.deleteAll({}, options as never)).rejects.toMatchObject(invalid);
  await expect(order.deleteAll(undefined as never, { batchSize: 5 })).rejects.toMatchObject(invalid);
  // @ts-expect-error A transaction has no batches.
  await expect(shop.transact((tx) => tx.kinds.order.deleteAll({}, { batchSize: 5 }))).rejects.toMatchObject(invalid);
  expect(await Promise.all([{}].map(order.deleteAll))).toEqual([1]);
});

test("search matches the visible values, ignoring case and accents", async () => {
  const { order, product } = shop.kinds;
  await product.create({ name: "Käsekuchen Straße Łódź", price: 1234.5, tags: ["Süß", "Über"] });
  const found = async (search: string): Promise<number> => (await product.query({ search })).entries.length;
  for (const search of ["kasekuchen", "KÄSE", "strasse", "lodz", "suss uber", "1,234.50", "1.234,5", "1234"])
    expect([search, await found(search)]).toEqual([search, 1]);
  for (const search of ["kuchenkase", "name", "suss x", "004"])
    expect([search, await found(search)]).toEqual([search, 0]);
  await order.create({ placedAt: new Date("2026-12-24"), notes: { Gift: "red paper" } });
  for (const search of ["2026-12-24", "gift red"])
    expect([search, (await order.query({ search })).entries.length]).toEqual([search, 1]);
  // @ts-expect-error it takes a text
  await expect(order.query({ search: 1 })).rejects.toMatchObject({ code: "invalid_argument" });
});

test("include loads the entries that reference each result, in both regular and live queries", async () => {
  const { order, product } = shop.kinds;
  const [tea, cup] = [await product.create({ name: "Tea" }), await product.create({ name: "Cup" })];
  const first = await order.create({ product: tea, total: 1 });
  const totals = (entries: Awaited<ReturnType<typeof asked>>["entries"]) =>
    Object.fromEntries(
      entries.map(({ attributes, included }) => [
        attributes.name,
        included["order.product"].map((one) => one.attributes.total).sort(),
      ]),
    );
  const include = { "order.product": true } as const;
  const asked = () => product.query({ include });
  expect(totals((await asked()).entries)).toEqual({ Tea: [1], Cup: [] });
  const live = product.live({ include })[Symbol.asyncIterator]();
  const next = async () => totals((await live.next()).value.entries);
  expect(await next()).toEqual({ Tea: [1], Cup: [] });
  const second = await order.create({ product: tea, total: 2 });
  expect(await next()).toEqual({ Tea: [1, 2], Cup: [] });
  await order.modify(first, { product: cup });
  expect(await next()).toEqual({ Tea: [2], Cup: [1] });
  await order.delete(second);
  expect(await next()).toEqual({ Tea: [], Cup: [1] });
  await live.return?.();
  await shop.transact(async ({ kinds: of }) => {
    await of.order.create({ product: cup as Uuid, total: 3 });
    expect(totals((await of.product.query({ include })).entries)).toEqual({ Tea: [], Cup: [1, 3] });
  });
  // @ts-expect-error there is no such reference
  await expect(product.query({ include: { "order.total": true } })).rejects.toMatchObject({ code: "invalid_argument" });
});
