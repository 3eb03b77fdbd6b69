import { expect, test } from "vitest";
import { reportStock } from "../server/stock-report.ts";
import { adjustStock, countStock, readShelf } from "../shared/stock.ts";
import { describeRejection } from "../till/describe-rejection.ts";
import { openTestShop, TEA } from "./test-shop.ts";

type TestShop = Awaited<ReturnType<typeof openTestShop>>;

/** Opens the dialog for a count, and returns the function that saves the count. */
const beginCount = async ({ db }: TestShop["ann"], product: TestShop["tea"]) => {
  const { result: shelf } = await db.transact((tx) => readShelf(tx, "north", product));
  return (count: number) => db.transact((tx) => countStock(tx, shelf, count));
};

test("the same count on two tills gives that count, and includes the goods of transfers", async () => {
  const { node, tea, ann, bob, syncTills, stockIn } = await openTestShop();
  await node.kinds.stock.create({ area: "north", product: tea, source: "transfers", quantity: 30 });
  await syncTills();
  for (const till of [ann, bob]) await (await beginCount(till, tea))(35);
  await syncTills();
  expect([await stockIn("north"), bob.rejectionCodes()]).toEqual([35, []]);
  expect((await reportStock(node, ["north"], "tea")).products).toEqual([
    { uuid: tea, name: "Tea", quantities: { north: 35 } },
  ]);
});

test("a count that confirms a delivery keeps another till's count from adding that delivery again", async () => {
  const { tea, ann, bob, syncTills, stockIn } = await openTestShop();
  await syncTills();
  const count = ((await stockIn("north")) ?? 0) + 10;
  const save = await beginCount(bob, tea);
  await ann.db.transact((tx) => adjustStock(tx, "north", tea, 10));
  await (await beginCount(ann, tea))(count);
  await syncTills();
  await save(count);
  await syncTills();
  expect([await stockIn("north"), bob.rejectionCodes()]).toEqual([count, []]);
});

test.for(["first", "second"])("a %s count keeps an equal count and a sale that arrive meanwhile", async (which) => {
  const { tea, ann, bob, syncTills, stockIn } = await openTestShop();
  if (which === "second") await (await beginCount(ann, tea))(9);
  await syncTills();
  const save = await beginCount(ann, tea);
  await (await beginCount(bob, tea))(7);
  await bob.orderTwoTeas("paid");
  await bob.db.sync();
  await ann.db.sync();
  await save(7);
  await syncTills();
  expect([await stockIn("north"), ann.rejectionCodes()]).toEqual([5, []]);
});

test("a count keeps a sale that arrives meanwhile, even if the till has an earlier notice about the product", async () => {
  const { tea, ann, bob, syncTills, stockIn } = await openTestShop();
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  for (const till of [ann, bob]) await till.pay(order, "cash");
  await syncTills();
  const save = await beginCount(bob, tea);
  await ann.orderTwoTeas("paid");
  await syncTills();
  await save(7);
  await syncTills();
  expect([await stockIn("north"), bob.rejectionCodes()]).toEqual([5, ["version_mismatch"]]);
});

test.for(["a product in stock", "a new product", "a counted product"])(
  "a rival count of %s takes no sale along",
  async (subject) => {
    const { node, tea, ann, bob, syncTills } = await openTestShop();
    const isNew = subject === "a new product";
    const product = isNew ? await node.kinds.product.create({ ...TEA, sku: "0043", category: "Drinks" }) : tea;
    if (subject === "a counted product") await (await beginCount(ann, product))(9);
    await syncTills();
    await (await beginCount(ann, product))(7);
    await (await beginCount(bob, product))(8);
    await bob.orderTwoTeas("paid", product);
    await syncTills();
    expect(await node.kinds.stock.sum("quantity", { where: { product } })).toBe(5);
    expect(bob.db.status().rejected.map((item) => describeRejection(item))).toMatchObject([
      { title: "A stock count was not recorded", advice: expect.stringContaining("count again"), canRetry: false },
    ]);
  },
);
