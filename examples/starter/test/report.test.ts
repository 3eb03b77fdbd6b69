import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { memoryStorage, openReplica } from "concordat";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { startOfDay } from "../shared/days.ts";
import { kinds } from "../shared/kinds.ts";
import { payOrder, placeOrder } from "../shared/orders.ts";
import { reportRejections } from "../shared/rejections.ts";
import { sendStock } from "../shared/stock.ts";
import { releaseTablet } from "../shared/tablets.ts";
import { NORTH, openOwnerPage, openTestShop, TEA } from "./test-shop.ts";

const [MONDAY, TUESDAY, WEDNESDAY] = ["2026-03-02", "2026-03-03", "2026-03-04"];

const begin = (day: string) => vi.setSystemTime(startOfDay(day, NORTH.timeZone).getTime() + 8 * 3_600_000);

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date"], shouldAdvanceTime: true });
  begin(MONDAY);
  return () => vi.useRealTimers();
});

/** Opens a shop in which Ann has sold two teas for 600 cents, and has sent that sale. */
const openAfterSale = async () => {
  const shop = await openTestShop();
  const order = await shop.ann.orderTwoTeas("paid");
  await shop.syncTills();
  const closeDay = async (day: string, tills = [shop.ann, shop.bob]): Promise<void> => {
    for (const till of tills) await till.cashUp(day);
    for (const till of tills) await till.db.sync();
  };
  return { ...shop, order, closeDay };
};

test("a day is incomplete until every till's cash-up has arrived", async () => {
  const { ann, bob, owner } = await openAfterSale();
  await ann.cashUp(MONDAY, 550);
  await bob.cashUp(MONDAY);
  await ann.db.sync();
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-2"] });
  await bob.db.sync();
  expect(await owner.read(MONDAY)).toMatchObject({
    isComplete: true,
    cents: 600,
    tills: [{ cashDifference: -50 }, {}],
  });
});

test("a sale and a refund after the cash-up count on the next day, which cannot be closed yet", async () => {
  const { ann, order, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY);
  await ann.orderTwoTeas("paid");
  await ann.refund(order);
  await ann.db.sync();
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: true, takings: { count: 1, cents: 600 } });
  expect((await owner.read(TUESDAY)).takings).toMatchObject({ cash: 600, cashRefunds: 600, cardRefunds: 0 });
  await expect(ann.cashUp(MONDAY)).rejects.toThrow("already closed");
  await expect(ann.cashUp(TUESDAY)).rejects.toThrow("has not begun");
});

test("a cash-up covers a holiday, but no day with sales", async () => {
  const { ann, owner, closeDay } = await openAfterSale();
  begin(WEDNESDAY);
  await expect(ann.cashUp(WEDNESDAY)).rejects.toThrow(`receipts on ${MONDAY}`);
  await closeDay(MONDAY, [ann]);
  await closeDay(WEDNESDAY);
  for (const day of [MONDAY, TUESDAY, WEDNESDAY]) expect((await owner.read(day)).isComplete).toBe(true);
});

test.each(["2021-01-01", "2030-01-01"])("a sale counts today, although the clock said %s", async (wrongDay) => {
  const { ann, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY);
  begin(wrongDay);
  await ann.orderTwoTeas("paid");
  begin(TUESDAY);
  await ann.db.sync();
  await closeDay(TUESDAY);
  expect(await owner.read(TUESDAY)).toMatchObject({ isComplete: true, cents: 600 });
});

test("a rejected sale keeps its day open until it is retried", async () => {
  const { node, tea, ann, owner, closeDay } = await openAfterSale();
  await ann.db.transact(async (tx) => {
    await payOrder(tx, ann.cashier, await placeOrder(tx, ann.cashier, [{ ...TEA, product: tea, quantity: 2 }]), "cash");
    // The node rejects the whole transaction, because it does not know this shop yet.
    await sendStock(tx, { area: "north", to: "east", product: tea, quantity: 1 });
  });
  await ann.db.sync();
  await closeDay(MONDAY);
  expect(await owner.read(MONDAY)).toMatchObject({ waitingFor: ["north-1"], rejections: [{ state: "open" }] });
  await node.kinds.shop.create({ ...NORTH, code: "east" });
  for (const { id } of ann.db.status().rejected) await ann.db.retry(id);
  await ann.db.sync();
  expect(await owner.read(MONDAY)).toMatchObject({
    isComplete: true,
    cents: 1_200,
    rejections: [{ state: "retried" }],
  });
});

test("a rejected sale with a wrong date keeps the day of its cash-up open", async () => {
  const { node, tea, ann, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY);
  begin("2030-01-01");
  await ann.db.transact(async (tx) => {
    await payOrder(tx, ann.cashier, await placeOrder(tx, ann.cashier, [{ ...TEA, product: tea, quantity: 2 }]), "cash");
    await sendStock(tx, { area: "north", to: "east", product: tea, quantity: 1 });
  });
  begin(TUESDAY);
  await ann.cashUp(TUESDAY);
  begin(WEDNESDAY);
  await ann.db.sync();
  await closeDay(WEDNESDAY);
  expect(await owner.read(TUESDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-1"] });
  await node.kinds.shop.create({ ...NORTH, code: "east" });
  for (const { id } of ann.db.status().rejected) await ann.db.retry(id);
  await ann.db.sync();
  expect(await owner.read(TUESDAY)).toMatchObject({ isComplete: true, cents: 600 });
});

test("a second payment keeps its day open until it is written off, even if the node forgets it", async () => {
  const { node, ann, bob, owner, syncTills, closeDay } = await openAfterSale();
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  for (const till of [ann, bob]) await till.pay(order, "cash");
  await syncTills();
  await node.kinds.rejection.deleteAll({ area: "north" });
  await reportRejections(bob.db, bob.cashier);
  await closeDay(MONDAY);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-2"] });
  await owner.writeOffAll(MONDAY);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: true, problems: [{ writeOff: { by: "owner" } }] });
});

test("a second payment keeps its day open, even if another tablet of the same till took the first", async () => {
  const { ann, bob, openTill, owner, syncTills, closeDay } = await openAfterSale();
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  await ann.pay(order, "cash");
  const successor = await openTill("Ann", "north-1");
  vi.advanceTimersByTime(60_000);
  await successor.pay(order, "cash");
  for (const { db } of [ann, successor]) await db.sync();
  await closeDay(MONDAY, [ann, bob, successor]);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, rejections: [{ state: "open" }] });
});

test("a new tablet cannot vouch for its predecessor, whose late sales are corrections", async () => {
  const { ann, bob, openTill, owner, closeDay } = await openAfterSale();
  await ann.orderTwoTeas("paid");
  await closeDay(MONDAY, [await openTill("Ann", "north-1"), bob]);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-1"] });
  await owner.writeOffAll(MONDAY);
  const final = { isComplete: true, cents: 600, problems: [{ writeOff: { on: MONDAY } }] };
  expect(await owner.read(MONDAY)).toMatchObject(final);

  begin("2026-04-01");
  await ann.db.sync();
  const rows = [expect.stringContaining(",correction,")];
  expect(await owner.read("2026-04-01")).toMatchObject({ cents: 600, rows });
  expect(await owner.read(MONDAY)).toMatchObject(final);
});

test("writing a tablet off does not close the day for a successor that headquarters has not heard of", async () => {
  const { bob, openTill, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY, [bob]);
  await owner.writeOffAll(MONDAY);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-1"] });
  const successor = await openTill("Ann", "north-1");
  await successor.orderTwoTeas("paid");
  await closeDay(MONDAY, [successor]);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: true, cents: 1_200 });
});

test("one write-off completes the day of a till that is locked out", async () => {
  const { node, bob, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY, [bob]);
  await node.kinds.till.modifyAll({ code: "north-1" }, { isLocked: true });
  await owner.writeOffAll(MONDAY);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: true, cents: 600 });
});

test("a cleared tablet keeps its day open, even if the shop's computer has lost its registration", async () => {
  const { node, ann, bob, openTill, owner, closeDay } = await openAfterSale();
  const backup = await buffer(node.backup());
  await (await openTill("Ann", "north-2")).orderTwoTeas("paid");
  const successor = await openTill("Ann", "north-2");
  await node.restore({ backup: Readable.from(backup), discardLocalChanges: true });
  await owner.post("finish-restore");
  await closeDay(MONDAY, [ann, bob, successor]);
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-2"] });
});

test("a tablet that has signed out is not expected, but it must cash up first", async () => {
  const { ann, bob, openTill, owner, closeDay } = await openAfterSale();
  const signOut = () => ann.db.transact((tx) => releaseTablet(tx, ann.cashier));
  await expect(signOut()).rejects.toThrow("Cash up");
  await ann.cashUp(MONDAY);
  await signOut();
  await ann.db.sync();
  begin(TUESDAY);
  await closeDay(TUESDAY, [await openTill("Ann", "north-1"), bob]);
  expect((await owner.read(TUESDAY)).isComplete).toBe(true);
});

test("a shop trades until it closes, and its takings outlast its entry and its orders", async () => {
  const { node, ann, owner, syncTills, closeDay } = await openAfterSale();
  await node.kinds.shop.modifyAll({ code: "north" }, { closedOn: MONDAY });
  await syncTills();
  await closeDay(MONDAY);
  await expect(ann.orderTwoTeas("paid")).rejects.toThrow("last day");
  begin(WEDNESDAY);
  await expect(ann.db.sync()).rejects.toMatchObject({ code: "unauthorized" });
  expect(await owner.read(TUESDAY)).toMatchObject({ isComplete: true, tills: [] });
  await node.kinds.shop.deleteAll({ code: "north" });
  await node.kinds.order.deleteAll({ area: "north" });
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: true, cents: 600, name: NORTH.name });
});

test("retiring a till completes no day on which its tablet may have sold", async () => {
  const { node, ann, bob, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY);
  begin(TUESDAY);
  await ann.orderTwoTeas("paid");
  await node.kinds.till.modifyAll({ code: "north-1" }, { retiredOn: MONDAY });
  await closeDay(TUESDAY, [bob]);
  expect(await owner.read(TUESDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-1"] });
});

test("a day stays open if its orders were removed before it was complete", async () => {
  const { node, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY);
  await node.kinds.order.deleteAll({ area: "north" });
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-1"] });
});

test("a till that is added after its first day was complete does not change that day", async () => {
  const { node, openTill, owner, closeDay } = await openAfterSale();
  await closeDay(MONDAY);
  await owner.read(MONDAY);
  await node.kinds.till.create({ area: "north", code: "north-3", name: "Terrace", firstDay: MONDAY });
  const cleo = await openTill("Cleo", "north-3");
  await cleo.orderTwoTeas("paid");
  await cleo.db.sync();
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: true, cents: 600 });
  expect(await owner.read(TUESDAY)).toMatchObject({ corrections: [{ takenOn: MONDAY, cents: 600 }] });
});

test.each(["before", "after"])(
  "a restore from %s the first report completes no day until it is finished",
  async (time) => {
    const { node, owner, closeDay } = await openAfterSale();
    await closeDay(MONDAY);
    if (time === "after") await owner.read(MONDAY);
    const restored = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
    onTestFinished(() => restored.close());
    await restored.restore({ backup: Readable.from(await buffer(node.backup())) });
    const page = openOwnerPage(restored);
    expect(await page.read(MONDAY)).toMatchObject({ isComplete: false, hold: "restored" });
    await page.post("finish-restore");
    expect(await page.read(MONDAY)).toMatchObject({ isComplete: true, cents: 600 });
  },
);

test("a day stays open if a restored shop lacks sales that its tills have forgotten", async () => {
  const { node, ann, owner, syncTills, closeDay } = await openAfterSale();
  const backup = await buffer(node.backup());
  await ann.orderTwoTeas("paid");
  await syncTills();
  begin("2026-03-12");
  await syncTills();
  await node.restore({ backup: Readable.from(backup), discardLocalChanges: true });
  await owner.post("finish-restore");
  await syncTills();
  await closeDay("2026-03-12");
  expect(await owner.read(MONDAY)).toMatchObject({ isComplete: false, waitingFor: ["north-1"] });
});

test("a discount is a row of its own, and times are in the shop's time zone", async () => {
  const { node, order, owner } = await openAfterSale();
  await node.kinds.order.modify(order, { cents: 540 });
  expect((await owner.read(MONDAY)).rows).toEqual([
    expect.stringMatching(/,sale,2026-03-02T08:0\d:\d\d\+01:00,.*,600$/),
    expect.stringMatching(/,discount,.*,-60$/),
  ]);
});

// The clocks in Berlin go forward on 29 March 2026.
test.each([
  ["2026-03-28T22:59:00Z", "2026-03-28"],
  ["2026-03-28T23:00:00Z", "2026-03-29"],
  ["2026-03-29T21:59:00Z", "2026-03-29"],
  ["2026-03-29T22:00:00Z", "2026-03-30"],
])("a sale at %s counts only on %s", async (paidAt, expectedDay) => {
  vi.setSystemTime(paidAt);
  const { ann, syncTills, owner } = await openTestShop();
  await ann.orderTwoTeas("paid");
  await syncTills();
  for (const day of ["2026-03-28", "2026-03-29", "2026-03-30"])
    expect((await owner.read(day)).cents).toBe(day === expectedDay ? 600 : 0);
});

test.each([
  ['Tea, "green"', '"Tea, ""green"""'],
  ["Éclair", '"Éclair"'],
  ...["=1+1", "+1", "-1", "@A1", "1/2", "TRUE", "May 5"].map((name) => [name, `"'${name}"`]),
  ["\t=1", `"'\t'=1"`],
  ["Tea;=1+1", `"Tea;'=1+1"`],
])("the export keeps the name %j as text, and negates a refund", async (name, cell) => {
  const { node, ann, owner, syncTills } = await openTestShop();
  await ann.refund(await ann.orderTwoTeas("paid"));
  await syncTills();
  await node.kinds.line.modifyAll({ name: "Tea" }, { name });
  const [sale, refund] = (await owner.read(MONDAY)).rows;
  expect(sale).toContain(`,"'0042",${cell},2,300,600`);
  expect(refund).toContain(`,"'0042",${cell},-2,300,-600`);
});

test("a till that has sold after its cash-up can be released only after the next cash-up", async () => {
  const { ann } = await openAfterSale();
  const release = () => ann.db.transact((tx) => releaseTablet(tx, ann.cashier));
  await ann.cashUp(MONDAY);
  await ann.orderTwoTeas("paid");
  await expect(release()).rejects.toThrow(`must wait until ${TUESDAY}`);
  begin(TUESDAY);
  await expect(release()).rejects.toThrow(`receipts on ${TUESDAY}. Cash up that day first`);
  await ann.cashUp(TUESDAY);
  await release();
});
