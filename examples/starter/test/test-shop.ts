import { memoryStorage, openReplica } from "concordat";
import { memoryClientStorage, openClient, type Uuid } from "concordat/client";
import { onTestFinished } from "vitest";
import { tillRights } from "../server/rights.ts";
import { createTillRoute } from "../server/shop.ts";
import { kinds } from "../shared/kinds.ts";
import { type PaymentMethod, payOrder, placeOrder, refundOrder } from "../shared/orders.ts";
import { cashUp } from "../shared/takings.ts";

export const NORTH = { area: "all", code: "north", name: "North Street", timeZone: "Europe/Berlin" };
export const TEA = { sku: "0042", name: "Tea", cents: 300 };

/** Opens a real node in memory, with ten teas in stock and two tills. A till is offline outside `db.sync()`. */
export const openTestShop = async () => {
  const node = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
  onTestFinished(() => node.close());
  const tea = await node.kinds.product.create({ ...TEA, category: "Drinks" });
  await node.kinds.stock.create({ area: "north", product: tea, quantity: 10 });
  await node.kinds.shop.create(NORTH);
  await node.kinds.shop.create({ ...NORTH, code: "south", name: "South Quay" });
  const twoTeas = [{ ...TEA, product: tea, quantity: 2 }];

  const openTill = async (name: string, till: string) => {
    const cashier = { name, shop: "north", till };
    await node.kinds.till.create({ area: "north", code: till, name: till, firstDay: "2026-01-01" });
    const route = createTillRoute(node, "north", async () => {
      const rights = await tillRights(node, "north", { till });
      return rights && { ...rights, user: till };
    });
    const db = await openClient({
      url: "http://localhost/sync",
      user: till,
      kinds,
      storage: memoryClientStorage(),
      autoSync: false,
      fetch: (url, init) => route(new Request(url, init)),
    });
    onTestFinished(() => db.close());
    await db.sync();

    const orderTwoTeas = async (status: "open" | "paid") => {
      const { result } = await db.transact(async (tx) => {
        const order = await placeOrder(tx, cashier, twoTeas);
        if (status === "paid") await payOrder(tx, cashier, order, "cash");
        return order;
      });
      return result;
    };
    return {
      db,
      orderTwoTeas,
      pay: (order: Uuid, method: PaymentMethod) => db.transact((tx) => payOrder(tx, cashier, order, method)),
      refund: (order: Uuid) => db.transact((tx) => refundOrder(tx, cashier, order)),
      cashUp: (day: string) => db.transact((tx) => cashUp(tx, cashier, NORTH, day)),
      rejectionCodes: () => db.status().rejected.map(({ code }) => code),
    };
  };

  const [ann, bob] = [await openTill("Ann", "north-1"), await openTill("Bob", "north-2")];
  const syncTills = async (): Promise<void> => {
    for (const { db } of [ann, bob]) await db.sync();
  };
  const stockIn = async (area: string) => (await node.kinds.stock.totals({ of: "quantity", where: { area } }))[0]?.sum;
  return { node, tea, ann, bob, syncTills, stockIn };
};
