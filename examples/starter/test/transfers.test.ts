import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { connect, memoryStorage, openReplica } from "concordat";
import { expect, onTestFinished, test } from "vitest";
import type { Database } from "../server/node.ts";
import { bookTransfers } from "../server/transfers.ts";
import { kinds } from "../shared/kinds.ts";
import { sendStock } from "../shared/stock.ts";
import { openTestShop } from "./test-shop.ts";

const sendThreeTeas = async () => {
  const shop = await openTestShop();
  await shop.ann.db.transact((tx) => sendStock(tx, { area: "north", to: "south", product: shop.tea, quantity: 3 }));
  await shop.syncTills();
  return shop;
};

const untilBooked = (node: Database) => expect.poll(() => node.kinds.transfer.count({ status: "booked" })).toBe(1);

test("a transfer arrives once, even if a restored shop sends it again", async () => {
  const { node, stockIn } = await sendThreeTeas();
  void bookTransfers(node);
  await untilBooked(node);
  await node.kinds.transfer.modifyAll({ status: "booked" }, { status: "sent" });
  await untilBooked(node);
  expect([await stockIn("north"), await stockIn("south")]).toEqual([7, 3]);
});

test("a transfer arrives once, even if a restored headquarters books it again", async () => {
  const { node, stockIn } = await sendThreeTeas();
  const restored = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
  onTestFinished(() => restored.close());
  await restored.restore({ backup: Readable.from(await buffer(node.backup())) });
  for (const headquarters of [node, restored]) {
    void bookTransfers(headquarters);
    await untilBooked(headquarters);
  }
  connect(node, restored);
  await node.waitFor(restored.token());
  expect(await stockIn("south")).toBe(3);
});

test("a transfer arrives, even if only the sender's half of its booking has survived", async () => {
  const { node, stockIn } = await sendThreeTeas();
  const survivingHalf = { status: "booked", sentAt: new Date("2020-01-01"), bookedAt: new Date() } as const;
  await node.kinds.transfer.modifyAll({ status: "sent" }, survivingHalf);
  void bookTransfers(node);
  await expect.poll(() => stockIn("south")).toBe(3);
});

test("a till does not sell from the entry that collects the transfers", async () => {
  const { node, tea, ann, syncTills, stockIn } = await openTestShop();
  await node.kinds.stock.deleteAll({ area: "north" });
  await node.kinds.stock.create({ area: "north", product: tea, source: "transfers", quantity: 5 });
  await syncTills();
  await ann.orderTwoTeas("paid");
  await syncTills();
  expect(await node.kinds.stock.count({ source: "transfers", quantity: 5 })).toBe(1);
  expect(await stockIn("north")).toBe(3);
});

test("a closed shop receives no transfers", async () => {
  const { node, tea, ann, syncTills } = await openTestShop();
  await node.kinds.shop.modifyAll({ code: "south" }, { closedOn: "2026-01-31" });
  await ann.db.transact((tx) => sendStock(tx, { area: "north", to: "south", product: tea, quantity: 3 }));
  await syncTills();
  expect(ann.db.status().rejected).toMatchObject([{ reason: "South Quay has closed." }]);
});
