// Anybody can change the code of a page. Whatever Ann's till sends, Bob's till and the owner's page must work.
import { randomUUID } from "node:crypto";
import { memoryClientStorage, openClient, REMOVE } from "concordat/client";
import { expect, onTestFinished, test } from "vitest";
import { dayOf } from "../shared/days.ts";
import { kinds } from "../shared/kinds.ts";
import { payOrder, placeOrder } from "../shared/orders.ts";
import { RECEIPT_TYPES } from "../shared/receipts.ts";
import { adjustStock, sendStock } from "../shared/stock.ts";
import { NORTH, openTestShop, TEA } from "./test-shop.ts";

type TestShop = Awaited<ReturnType<typeof openTestShop>>;

const { MAX_SAFE_INTEGER } = Number;
const TODAY = dayOf(new Date(), NORTH.timeZone);
const LONG_TEXT = "😀".repeat(2_000);
const [FIRST_INSTANT, LAST_INSTANT] = ["0000-01-01T00:00:00.000Z", "9999-12-31T23:59:59.999Z"];
const PAYMENT = { paymentTill: "north-1", paidOn: TODAY };

const ODD_VALUES = [
  ...[null, true, 1e308, [{ toString: 1 }], { toString: 1 }, "", "\ud800", LONG_TEXT, `a${LONG_TEXT}`],
  ...["2026-02-31", FIRST_INSTANT, LAST_INSTANT, "-271821-04-20T00:00Z", "+275760-09-13"],
];

/** Each of these changes has an odd value in an attribute that the starter reads from a rejected order. */
const ODD_ORDERS = ODD_VALUES.flatMap((value) => [
  { status: "paid", method: value, cents: value, paidCents: value },
  ...RECEIPT_TYPES.flatMap(({ on, at, by }) => [on, at, by].map((name) => ({ [by]: "north-1", [name]: value }))),
]);

/** Lets Bob sell, and returns the owner's report. */
const expectNoHarm = async ({ bob, owner }: TestShop) => {
  await bob.orderTwoTeas("paid");
  await bob.db.sync();
  expect(bob.rejectionCodes()).toEqual([]);
  await bob.db.kinds.stock.totals({ of: "quantity", by: "product" });

  const report = await owner.read(TODAY);
  expect(report.tills).toContainEqual(expect.objectContaining({ code: "north-2", cents: 600 }));
  for (const { text } of report.problems) expect(text.length).toBeLessThan(1_500);
  for (const { subject, reason } of report.rejections) expect((subject + reason).length).toBeLessThan(1_500);
  return report;
};

/** Sends one write as a hand-written device does, without any check on the device. */
const send = async ({ ann }: TestShop, nonce: number, kind: string, values: object): Promise<void> => {
  const changes = Object.entries(values).map(([name, value]) => [name, { merge: "register", value }]);
  const operations = [{ op: "modify", kind, uuid: randomUUID(), changes: Object.fromEntries(changes) }];
  const client = { version: 1, user: "north-1", client: "faulty", last: 0, floor: 1, tags: [], waitMs: 0 };
  const body = JSON.stringify({ ...client, writes: [{ number: 1, nonce, operations }] });
  const init = { method: "POST", headers: { "content-type": "application/json" }, body };
  const response = await ann.route(new Request("http://localhost/sync", init));
  expect(response.status, await response.text()).toBe(200);
};

test("every rejected write is recorded, whatever its values are", async () => {
  const shop = await openTestShop();
  let count = 0;
  for (const values of ODD_ORDERS) await send(shop, ++count, "order", values);
  for (const to of ODD_VALUES) await send(shop, ++count, "transfer", { to });
  expect(await shop.node.kinds.rejection.count()).toBe(count);
  await expectNoHarm(shop);
});

test("a till's own reports of rejections may contain anything", async () => {
  const shop = await openTestShop();
  const writesOf = (changes: unknown, uuid: unknown = randomUUID()) =>
    JSON.stringify([{ kind: "order", uuid, changes }]);
  const uuids = [...ODD_VALUES, randomUUID().toUpperCase(), "00000000-0000-0000-0000-000000000000", shop.tea];
  const strings = [
    ...["", "{", ...ODD_VALUES.map((value) => JSON.stringify(value))],
    ...[...ODD_ORDERS, ...ODD_VALUES].map((changes) => writesOf(changes)),
    ...uuids.map((uuid) => writesOf(PAYMENT, uuid)),
  ];
  const variants = [
    ...strings.map((writes) => ({ writes })),
    ...[FIRST_INSTANT, LAST_INSTANT].map((instant) => ({ rejectedAt: new Date(instant) })),
    { subject: LONG_TEXT, reason: LONG_TEXT },
  ];
  const report = { area: "north", till: "north-1", rejectedAt: new Date(), subject: "A sale", reason: "None." };
  await shop.ann.db.transact(async ({ kinds: { rejection } }) => {
    for (const [index, values] of variants.entries())
      await rejection.create({ ...report, transaction: `till north-1 ${index}`, writes: writesOf(PAYMENT), ...values });
  });
  await shop.ann.db.sync();
  expect(shop.ann.rejectionCodes()).toEqual([]);
  await expectNoHarm(shop);
});

const TABLET = { area: "north", till: "north-1", device: "faulty", firstDay: TODAY };
const CASH_UP = {
  area: "north",
  till: "north-1",
  from: TODAY,
  day: TODAY,
  receipts: {},
  count: 0,
  cents: 0,
  cashier: "Ann",
  madeAt: new Date(),
};

test("odd values in the entries of tablets and cash-ups do no harm", async () => {
  const shop = await openTestShop();
  const unchecked = { type: "json" } as const;
  const db = await openClient({
    url: "http://localhost/sync",
    user: "north-1",
    kinds: {
      ...kinds,
      tablet: { ...kinds.tablet, predecessors: unchecked },
      cashUp: { ...kinds.cashUp, receipts: unchecked },
    },
    storage: memoryClientStorage(),
    autoSync: false,
    fetch: (url, init) => shop.ann.route(new Request(url, init)),
  });
  onTestFinished(() => db.close());
  await db.sync();

  // Valibot's `record` strips these keys without checking their values.
  const records = ["constructor", "prototype"].flatMap((key) => [{ [key]: "x" }, { [key]: { toString: 1 } }]);
  for (const predecessors of [{ "": TODAY }, { [LONG_TEXT]: "0000-01-01" }, ...records])
    await db.kinds.tablet.create({ ...TABLET, predecessors });
  await db.kinds.tablet.create({ ...TABLET, device: LONG_TEXT, firstDay: "0000-01-01", lastDay: "9999-12-31" });
  for (const receipts of [{ a: 1e308, b: 1e308 }, { [LONG_TEXT]: 0.5 }, ...records])
    await db.kinds.cashUp.create({ ...CASH_UP, receipts });
  for (const values of [{ from: "9999-12-31" }, { day: "0000-01-01" }, { countedCents: MAX_SAFE_INTEGER }])
    await db.kinds.cashUp.create({ ...CASH_UP, ...values });
  await db.sync();
  // This page means to store those keys, so the node rejects the writes instead of stripping the keys.
  expect(db.status().rejected).toMatchObject([
    ...records.map((predecessors) => ({ code: "invalid_change", writes: [{ changes: { predecessors } }] })),
    ...records.map((receipts) => ({ code: "invalid_change", writes: [{ changes: { receipts } }] })),
  ]);

  // The regular page expects the keys to be stripped, so the node accepts its writes.
  for (const record of records) {
    await shop.ann.db.kinds.tablet.create({ ...TABLET, predecessors: record as never });
    await shop.ann.db.kinds.cashUp.create({ ...CASH_UP, receipts: record as never });
  }
  await shop.ann.db.sync();
  expect(shop.ann.rejectionCodes()).toEqual([]);
  await expectNoHarm(shop);
});

test("payments with extreme dates and amounts do no harm", async () => {
  const shop = await openTestShop();
  const { ann, tea } = shop;
  const payment = { ...PAYMENT, status: "paid", method: "cash", paidAt: new Date() } as const;
  for (const instant of [FIRST_INSTANT, LAST_INSTANT])
    for (const paidOn of [TODAY, instant.slice(0, 10), REMOVE]) {
      const dates = { paidOn, paidAt: new Date(instant), changedAt: new Date(instant) };
      await ann.db.kinds.order.modify(await ann.orderTwoTeas("open"), { ...payment, ...dates });
    }
  const lines = [{ ...TEA, product: tea, quantity: 1, cents: MAX_SAFE_INTEGER }];
  await ann.db.transact(async (tx) => payOrder(tx, ann.cashier, await placeOrder(tx, ann.cashier, lines), "cash"));
  await ann.db.sync();
  expect(await shop.node.kinds.order.count({ status: "paid" })).toBe(4);
  await expectNoHarm(shop);
});

test("a till cannot make a stock so large that the other tills fail to add it up", async () => {
  const shop = await openTestShop();
  const { ann, tea: product } = shop;
  const transfer = { area: "north", to: "south", product };
  await ann.db.kinds.stock.create({ area: "north", product, quantity: MAX_SAFE_INTEGER });
  await ann.db.kinds.transfer.create({ ...transfer, quantity: MAX_SAFE_INTEGER, status: "sent", sentAt: new Date() });
  await ann.db.sync();
  expect(ann.rejectionCodes()).toEqual(["not_allowed", "not_allowed"]);

  // These are the largest quantities that the page accepts.
  await ann.db.transact((tx) => adjustStock(tx, "north", product, 999_999));
  await ann.db.transact((tx) => sendStock(tx, { ...transfer, quantity: 999_999 }));
  await ann.db.sync();
  expect(ann.rejectionCodes()).toHaveLength(2);
  await expectNoHarm(shop);
});

test("a tablet with 300 unknown predecessors adds one entry, which keeps all of their days open", async () => {
  const { node, ann, owner } = await openTestShop();
  const predecessors = Object.fromEntries(Array.from({ length: 300 }, (_, index) => [`device ${index}`, TODAY]));
  await ann.db.kinds.tablet.create({ ...TABLET, predecessors: { ...predecessors, oldest: "2025-12-01" } });
  await ann.db.sync();
  const count = await node.kinds.tablet.count();
  expect(await owner.read("2025-12-01")).toMatchObject({ isComplete: false, waitingFor: ["north-1"] });
  expect(await node.kinds.tablet.count()).toBe(count + 1);
});
