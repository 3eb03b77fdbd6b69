import { beforeEach, expect, test, vi } from "vitest";
import { exportLines } from "../server/export-lines.ts";
import type { Database } from "../server/node.ts";
import { reportDay, reportDays } from "../server/report.ts";
import { addDays, dayOf, startOfDay } from "../shared/days.ts";
import { NORTH, openTestShop } from "./test-shop.ts";

const TODAY = dayOf(new Date(), NORTH.timeZone);

// A test that runs at midnight must not sell on two days.
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["Date"], now: startOfDay(TODAY, NORTH.timeZone), shouldAdvanceTime: true });
  return () => vi.useRealTimers();
});

const arrivalsAt = async (node: Database, day = TODAY) => {
  const { isComplete, shops } = await reportDay(node, [NORTH], day);
  return {
    isComplete,
    ...Object.fromEntries(shops.flatMap(({ tills }) => tills).map(({ code, state }) => [code, state])),
  };
};

test("a day is incomplete while a till has not synced all day", async () => {
  const { node, ann, bob } = await openTestShop();
  for (const till of [ann, bob]) {
    await till.orderTwoTeas("paid");
    await till.cashUp(TODAY);
  }
  await ann.db.sync();
  expect(await arrivalsAt(node)).toEqual({ isComplete: false, "north-1": "matches", "north-2": "missing" });
  await bob.db.sync();
  expect(await arrivalsAt(node)).toEqual({ isComplete: true, "north-1": "matches", "north-2": "matches" });
});

test("a cash-up that counts a rejected payment differs until the till cashes up again", async () => {
  const { node, ann, bob, syncTills } = await openTestShop();
  const order = await ann.orderTwoTeas("open");
  await syncTills();
  for (const till of [ann, bob]) {
    await till.pay(order, "cash");
    await till.cashUp(TODAY);
  }
  await syncTills();
  expect(await arrivalsAt(node)).toEqual({ isComplete: false, "north-1": "matches", "north-2": "differs" });
  vi.advanceTimersByTime(1_000);
  await bob.cashUp(TODAY);
  await syncTills();
  expect(await arrivalsAt(node)).toMatchObject({ isComplete: true });
});

test("a sale and its refund after the cash-up are noticed, although the total is unchanged", async () => {
  const { node, ann, syncTills } = await openTestShop();
  await ann.cashUp(TODAY);
  await ann.refund(await ann.orderTwoTeas("paid"));
  await syncTills();
  expect(await arrivalsAt(node)).toMatchObject({ "north-1": "differs" });
});

test("a till is expected while it is in service, and on any other day on which it has sold", async () => {
  const { node, ann, syncTills } = await openTestShop();
  await ann.orderTwoTeas("paid");
  await syncTills();
  await node.kinds.till.modifyAll({ area: "north" }, { retiredOn: addDays(TODAY, -1) });
  expect(await arrivalsAt(node, "2025-12-31")).toEqual({ isComplete: true });
  expect(await arrivalsAt(node, addDays(TODAY, -1))).toMatchObject({ "north-2": "missing" });
  expect(await arrivalsAt(node)).toEqual({ isComplete: false, "north-1": "missing" });
});

// The clocks in Berlin go forward on 29 March 2026.
test.each([
  ["2026-03-28T22:59:59.999Z", "2026-03-28"],
  ["2026-03-28T23:00:00.000Z", "2026-03-29"],
  ["2026-03-29T21:59:59.999Z", "2026-03-29"],
  ["2026-03-29T22:00:00.000Z", "2026-03-30"],
])("a sale at %s counts only on %s", async (paidAt, expectedDay) => {
  const { node, ann, syncTills } = await openTestShop();
  const order = await ann.orderTwoTeas("paid");
  await syncTills();
  await node.kinds.order.modify(order, { paidAt: new Date(paidAt) });
  const days = await reportDays(node, [NORTH], "2026-04-05");
  expect(days.filter(({ shops }) => shops[0]?.takings.cents).map(({ day }) => day)).toEqual([expectedDay]);
});

test.each([
  ['Tea, "green"', '"Tea, ""green"""'],
  ["Éclair", '"Éclair"'],
  ...["=1+1", "+1", "-1", "@A1", "\t=1", "1/2", "TRUE", "May 5"].map((name) => [name, `"'${name}"`]),
])("the export keeps the name %j as text, and negates a refund", async (name, cell) => {
  const { node, ann, syncTills } = await openTestShop();
  await ann.refund(await ann.orderTwoTeas("paid"));
  await syncTills();
  await node.kinds.line.modifyAll({ name: "Tea" }, { name });
  const [, sale, refund] = (await exportLines(node, [NORTH], TODAY)).split("\r\n");
  expect(sale).toContain(`,"'0042",${cell},2,300,600`);
  expect(refund).toContain(`,"'0042",${cell},-2,300,-600`);
});
