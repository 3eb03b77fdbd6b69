// Runs the same `modifyAll` or `deleteAll` with and without `batchSize` on equal databases, and compares the results.
import { memoryStorage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { openReplica, type Uuid } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

type Indexes = Readonly<Record<"stock" | "price" | "tags" | "city", object>>;

const open = (indexes: Indexes, storage = memoryStorage()) =>
  openReplica({
    storage,
    kinds: {
      shop: { city: { type: "integer", ...indexes.city }, owner: { reference: "shop" } },
      product: {
        stock: { merge: "counter", ...indexes.stock },
        price: { type: "integer", default: 2, ...indexes.price },
        tags: { merge: "set", type: "integer", ...indexes.tags },
        shop: { reference: "shop" },
        sellers: { reference: "shop", merge: "set" },
        bundle: { reference: "product", belongs: "cascade" },
      },
    },
  });

const uuidOf = (number: number): Uuid => `00000000-0000-4000-8000-${String(number).padStart(12, "0")}` as Uuid;
const shopOf = (number: number): Uuid => uuidOf(1_000_000 + number);
const some = <T>(fields: { [Name in keyof T]: fc.Arbitrary<T[Name]> }) =>
  fc.record(fields, { requiredKeys: [], noNullPrototype: true });

const small = fc.nat(5);
const index = fc.constantFrom({}, { index: true }, { ordered: true });
const comparison = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.dictionary(fc.constantFrom("lt", "lte", "gt", "gte", "ne"), small, { minKeys: 1, maxKeys: 1 }),
  },
  small,
  fc.record({ in: fc.array(small) }),
  fc.record({ present: fc.boolean() }),
);
const ofShop = comparison.chain((city) =>
  fc.constantFrom({ where: { city } }, { where: { owner: { where: { city } } } }),
);
const leaf = fc.oneof(
  { weight: 2, arbitrary: fc.tuple(fc.constantFrom("stock", "price", "tags"), comparison) },
  fc.tuple(fc.constantFrom("shop", "sellers"), fc.oneof(ofShop, small.map(shopOf))),
);
const conjunction = fc.array(leaf, { minLength: 1, maxLength: 2 }).map(Object.fromEntries);
const values = { price: small, tags: fc.uniqueArray(small), shop: small.map(shopOf) };

const job = fc.record({
  indexes: fc.record({ stock: index, price: index, tags: index, city: index }),
  products: fc.array(
    some({ ...values, stock: small, sellers: fc.uniqueArray(values.shop), bundle: fc.nat(40).map(uuidOf) }),
    { minLength: 8 },
  ),
  where: fc.oneof(conjunction, conjunction, fc.record({ or: fc.tuple(conjunction, conjunction) })),
  changes: fc.option(some({ ...values, stock: fc.record({ increment: fc.integer({ min: -2, max: 2 }) }) }), {
    freq: 3,
  }),
  batchSize: fc.integer({ min: 1, max: 5 }),
});

test("a batched write has the same result as a single transaction", () =>
  fc.assert(
    fc.property(job, async ({ indexes, products, where, changes, batchSize }) => {
      const run = async (options: { readonly batchSize?: number }): Promise<unknown> => {
        const db = await open(indexes);
        await db.transact(async ({ kinds }) => {
          // The last shop is missing, so some references dangle.
          for (let city = 0; city < 5; city += 1)
            await kinds.shop.create({ city, owner: shopOf(city + 1) }, { uuid: shopOf(city) });
          for (const [at, product] of products.entries()) await kinds.product.create(product, { uuid: uuidOf(at) });
        });
        const { product } = db.kinds;
        const count = await (changes ? product.modifyAll(where, changes, options) : product.deleteAll(where, options));
        const { entries } = await product.query();
        await db.close();
        return [count, entries.map(({ uuid, attributes }) => [uuid, attributes])];
      };
      expect(await run({ batchSize })).toEqual(await run({}));
    }),
  ));

const openShops = async (count: number) => {
  const db = await open({ stock: {}, price: { ordered: true }, tags: { index: true }, city: {} }, countingStorage());
  onTestFinished(() => db.close());
  await db.transact(async ({ kinds }) => {
    for (let at = 0; at < count; at += 1) {
      const shop = await kinds.shop.create({ city: at % 2, owner: shopOf(at) }, { uuid: shopOf(at) });
      await kinds.product.create({ price: at % 4, stock: at % 2, tags: [at % 3], shop }, { uuid: uuidOf(at) });
    }
  });
  return db.kinds;
};

test.each<object>([
  { stock: 1 },
  { price: { gt: 1 } },
  { or: [{ tags: { in: [0, 1] } }, { price: { lt: 1 } }] },
  { shop: { where: { city: 1 } } },
  { or: [{ price: 0 }, { shop: { where: { owner: { where: { city: 1 } } } } }] },
])("ten times the entries cost at most twelve times the rows with %j", async (where) => {
  const rowsRead = async (count: number): Promise<number> => {
    const { product } = await openShops(count);
    const { entries, others } = await readsOf(() => product.modifyAll(where, { sellers: [] }, { batchSize: 10 }));
    return entries + others;
  };
  expect(await rowsRead(1_200)).toBeLessThanOrEqual(12 * (await rowsRead(120)));
});

test("each batch tests its entries and their references again", async () => {
  const { product, shop } = await openShops(40);
  const deleting = product.deleteAll({ stock: 1, shop: { where: { city: 1 } } }, { batchSize: 1 });
  for await (const { entries } of product.live()) if (entries.length < 40) break;
  await Promise.all([shop.modify(shopOf(39), { city: 0 }), product.modify(uuidOf(37), { stock: { increment: 1 } })]);
  expect([await deleting, await product.count()]).toEqual([18, 22]);
});
