// The shop is restored while Ann's till is off, so the node rejects the work of Bob's till that depends on Ann's.
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { recoverDiscarded } from "concordat";
import type { Uuid } from "concordat/client";
import { beforeEach, expect, test, vi } from "vitest";
import { cancelOrder, reopenOrder } from "../shared/orders.ts";
import { receiptIdOf } from "../shared/receipts.ts";
import { discardRejection } from "../shared/rejections.ts";
import { adjustStock } from "../shared/stock.ts";
import { describeRejection } from "../till/describe-rejection.ts";
import { openTestShop, TEA } from "./test-shop.ts";

type TestShop = Awaited<ReturnType<typeof openTestShop>>;

const DAY = "2026-03-02";
const PARTLY_RECORDED = {
  title: expect.stringContaining("only in part"),
  advice: expect.stringContaining("enter it again only if it is missing"),
  canRetry: false,
};

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date"], shouldAdvanceTime: true, now: new Date(`${DAY}T09:00Z`) });
  return () => vi.useRealTimers();
});

/** Restores a backup, and lets Bob's till sync until the node has stopped waiting for Ann's till. */
const restoreWithoutAnn = async ({ node, bob }: TestShop, backup: Buffer): Promise<void> => {
  await node.restore({ backup: Readable.from(backup), discardLocalChanges: true });
  await expect(bob.db.sync()).rejects.toMatchObject({ code: "server_busy" });
  vi.advanceTimersByTime(6 * 60_000);
  await bob.db.sync();
};

/** Returns what Bob's till says about its only rejected item. */
const review = async ({ bob }: TestShop, order: Uuid) => {
  const [item = expect.unreachable(), ...others] = bob.db.status().rejected;
  expect(others).toEqual([]);
  return { item, id: item.id, ...describeRejection(item, (await bob.db.kinds.order.get(order))?.attributes) };
};

/** Ann saves an order after the backup, and Bob takes its payment. */
const openAfterPayment = async () => {
  const shop = await openTestShop();
  const backup = await buffer(shop.node.backup());
  const order = await shop.ann.orderTwoTeas("open");
  await shop.syncTills();
  await shop.bob.pay(order, "card");
  await shop.bob.db.sync();
  return { ...shop, backup, order };
};

/** Imports the entries that the restore has discarded, which has the same effect as their return from headquarters. */
const returnOriginals = async ({ node, discarded, syncTills }: TestShop): Promise<void> => {
  await node.transact(async (tx) => {
    for (const { state } of discarded) await recoverDiscarded(tx, state);
  });
  await syncTills();
};

test("a retried payment takes its goods once, even if its original returns, and the owner sees it once", async () => {
  const shop = await openAfterPayment();
  const { bob, order, owner } = shop;
  await restoreWithoutAnn(shop, shop.backup);
  const first = await review(shop, order);
  expect(first).toMatchObject({ canRetry: true, advice: expect.stringContaining("until headquarters is reachable") });
  expect(first.warning).toContain("Do not enter");
  await bob.db.retry(first.id);
  await bob.db.sync();
  expect((await owner.read(DAY)).rejections).toMatchObject([{ state: "open" }]);

  await shop.syncTills();
  await bob.db.retry((await review(shop, order)).id);
  await bob.db.sync();
  await returnOriginals(shop);
  expect(await shop.stockIn("north")).toBe(8);
  expect(await owner.read(DAY)).toMatchObject({ cents: 600, rejections: [{ state: "retried" }] });
});

test("the till says that a kept payment was recorded, once its original has returned", async () => {
  const shop = await openAfterPayment();
  await restoreWithoutAnn(shop, shop.backup);
  await returnOriginals(shop);
  expect(await review(shop, shop.order)).toMatchObject({ isRecorded: true, canRetry: false });
  expect(await shop.stockIn("north")).toBe(8);
});

test("the till and the owner's page name a refund that was rejected with its payment", async () => {
  const shop = await openAfterPayment();
  await shop.bob.refund(shop.order);
  await restoreWithoutAnn(shop, shop.backup);
  expect((await review(shop, shop.order)).title).toContain("A card payment of €6.00 followed by a refund of €6.00");
  // Both reports can have the same time, so their order is not fixed.
  const { rejections } = await shop.owner.read(DAY);
  expect(rejections.toSorted((a, b) => a.subject.localeCompare(b.subject))).toMatchObject([
    { subject: "A card payment of €6.00", reason: expect.stringContaining("did not have the order") },
    { subject: "A refund of €6.00", reason: expect.stringContaining("depended on an earlier") },
  ]);
});

test("a refund that cannot be retried behind its returned payment is entered again", async () => {
  const shop = await openAfterPayment();
  const { bob, order, owner } = shop;
  await bob.refund(order);
  await restoreWithoutAnn(shop, shop.backup);
  await returnOriginals(shop);
  const { id, ...dialog } = await review(shop, order);
  expect(dialog).toMatchObject(PARTLY_RECORDED);

  await bob.db.discard(id);
  await bob.refund(order);
  await shop.syncTills();
  expect(await shop.stockIn("north")).toBe(10);
  expect(await owner.read(DAY)).toMatchObject({ cents: 0, rejections: [{ state: "retried" }, { state: "retried" }] });
});

/** Bob makes the shop's first sale of a product that is newer than the backup. That sale creates the stock entry. */
const openAfterNewProduct = async () => {
  const shop = await openTestShop();
  const backup = await buffer(shop.node.backup());
  const product = await shop.node.kinds.product.create({ ...TEA, sku: "0043", category: "Drinks" });
  await shop.syncTills();
  const order = await shop.bob.orderTwoTeas("paid", product);
  await shop.syncTills();
  return { ...shop, backup, order, product };
};

test.for([
  { work: "sale", stock: 6, cents: 1_200 },
  { work: "refund", stock: 10, cents: 0 },
  { work: "delivery", stock: 28, cents: 600 },
])("a retry saves the $work behind a sale whose original has returned", async ({ work, stock, cents }) => {
  const shop = await openAfterNewProduct();
  const { bob, order, product } = shop;
  if (work === "sale") await bob.orderTwoTeas("paid", product);
  if (work === "refund") await bob.refund(order);
  if (work === "delivery") await bob.db.transact((tx) => adjustStock(tx, "north", product, 20));
  await restoreWithoutAnn(shop, shop.backup);
  await returnOriginals(shop);
  const { id, canRetry } = await review(shop, order);
  expect(canRetry).toBe(true);

  await bob.db.retry(id);
  await shop.syncTills();
  expect(bob.rejectionCodes()).toEqual([]);
  expect([await shop.stockIn("north"), (await shop.owner.read(DAY)).cents]).toEqual([stock, cents]);
});

test("the till says that the first sale of a new product was recorded, once its original has returned", async () => {
  const shop = await openAfterNewProduct();
  await restoreWithoutAnn(shop, shop.backup);
  await returnOriginals(shop);
  expect(await review(shop, shop.order)).toMatchObject({ isRecorded: true });
});

test("a retry does not undo another till's refund of a returned sale, and is not offered again", async () => {
  const shop = await openAfterNewProduct();
  const { ann, bob, order, product } = shop;
  await bob.orderTwoTeas("paid", product);
  await restoreWithoutAnn(shop, shop.backup);
  await returnOriginals(shop);
  await ann.refund(order);
  await shop.syncTills();
  await bob.db.retry((await review(shop, order)).id);
  await shop.syncTills();
  expect(await review(shop, order)).toMatchObject(PARTLY_RECORDED);
  expect([await shop.node.kinds.order.count({ status: "refunded" }), await shop.stockIn("north")]).toEqual([1, 10]);
});

test("a refund can be retried once the payment that a restore has lost is back", async () => {
  const shop = await openTestShop();
  const { node, ann, bob, syncTills } = shop;
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  const backup = await buffer(node.backup());
  await ann.pay(order, "cash");
  await syncTills();
  await bob.refund(order);
  await restoreWithoutAnn(shop, backup);
  expect(bob.rejectionCodes()).toEqual(["version_mismatch"]);
  expect((await review(shop, order)).canRetry).toBe(true);

  await syncTills();
  await bob.db.retry((await review(shop, order)).id);
  await syncTills();
  expect(await node.kinds.order.count({ status: "refunded" })).toBe(1);
  expect(await shop.stockIn("north")).toBe(10);
});

test("the till offers no retry for an order that another till has refunded", async () => {
  const shop = await openTestShop();
  const order = await shop.ann.orderTwoTeas("paid");
  await shop.syncTills();
  for (const till of [shop.ann, shop.bob]) await till.refund(order);
  await shop.syncTills();
  expect(await review(shop, order)).toMatchObject({ canRetry: false, title: expect.stringContaining("was not") });
});

test("the payment of a cancelled order is recorded after all, and needs no write-off", async () => {
  const shop = await openTestShop();
  const { ann, bob, syncTills, owner } = shop;
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  await ann.db.transact((tx) => cancelOrder(tx, ann.cashier, order));
  await bob.pay(order, "cash");
  await bob.cashUp(DAY, 600);
  await ann.cashUp(DAY, 0);
  await syncTills();
  const { id, reopens } = await review(shop, order);
  expect(reopens).toBe(true);

  await bob.db.transact((tx) => reopenOrder(tx, order));
  await bob.db.retry(id);
  await syncTills();
  expect(await shop.stockIn("north")).toBe(8);
  expect(await owner.read(DAY)).toMatchObject({ isComplete: true, cents: 600, problems: [] });
});

test("the owner sees the surplus of a second payment that was not handed back before the cash-up", async () => {
  const shop = await openTestShop();
  const { ann, bob, syncTills, owner } = shop;
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  for (const till of [ann, bob]) {
    await till.pay(order, "cash");
    await till.cashUp(DAY, 600);
  }
  await syncTills();
  expect((await review(shop, order)).advice).toContain("Hand €6.00 back in cash");
  await owner.writeOffAll(DAY);
  expect(await owner.read(DAY)).toMatchObject({ cents: 600, tills: [{ cashDifference: 0 }, { cashDifference: 600 }] });
});

test.for([
  { status: "open", cents: 600 },
  { status: "paid", cents: 0 },
] as const)("a duplicate for an order that was $status needs no write-off once it is handed back", async (expected) => {
  const shop = await openTestShop();
  const { ann, bob, syncTills, owner } = shop;
  const order = await ann.orderTwoTeas(expected.status);
  await syncTills();
  for (const till of [ann, bob]) await (expected.status === "open" ? till.pay(order, "cash") : till.refund(order));
  await syncTills();
  const { item, duplicate } = await review(shop, order);
  await discardRejection(bob.db, bob.cashier, item, duplicate);
  for (const till of [ann, bob]) await till.cashUp(DAY);
  await syncTills();
  expect(await owner.read(DAY)).toMatchObject({
    isComplete: true,
    cents: expected.cents,
    problems: [],
    rejections: [{ state: "handed-back" }],
  });
});

test("a till cannot claim to have handed back the only payment of an order", async () => {
  const shop = await openTestShop();
  const { ann, bob, syncTills, owner } = shop;
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  await ann.db.transact((tx) => cancelOrder(tx, ann.cashier, order));
  await bob.pay(order, "cash");
  for (const till of [ann, bob]) await till.cashUp(DAY);
  await syncTills();
  expect((await owner.read(DAY)).problems).toMatchObject([{ remedy: expect.stringContaining('Tap "Review"') }]);
  await discardRejection(bob.db, bob.cashier, (await review(shop, order)).item, receiptIdOf("sale", order));
  await syncTills();
  expect((await owner.read(DAY)).problems).toMatchObject([{ remedy: expect.stringContaining("has discarded") }]);
});
