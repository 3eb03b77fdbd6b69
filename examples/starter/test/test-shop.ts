import { memoryStorage, openReplica } from "concordat";
import { memoryClientStorage, openClient } from "concordat/client";
import { onTestFinished } from "vitest";
import { cashierRights } from "../server/rights.ts";
import { createTillRoute } from "../server/shop.ts";
import { kinds } from "../shared/kinds.ts";
import { payOrder, placeOrder } from "../shared/orders.ts";

/** Opens a real node in memory, with ten teas in stock and two tills. A till is offline until you call its `db.sync()`. */
export const openTestShop = async () => {
  const node = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
  onTestFinished(() => node.close());
  const tea = await node.kinds.product.create({ name: "Tea", category: "Drinks", cents: 300 });
  await node.kinds.stock.create({ area: "north", product: tea, quantity: 10 });
  await node.kinds.shop.create({ code: "south", name: "South Quay" });
  const twoTeas = [{ product: tea, name: "Tea", cents: 300, quantity: 2 }];

  const openTill = async (user: string) => {
    const route = createTillRoute(node, "north", () => ({ user, ...cashierRights("north") }));
    const db = await openClient({
      url: "http://localhost/sync",
      user,
      kinds,
      storage: memoryClientStorage(),
      autoSync: false,
      fetch: (url, init) => route(new Request(url, init)),
    });
    onTestFinished(() => db.close());
    await db.sync();

    const orderTwoTeas = async (status: "open" | "paid") => {
      const { result } = await db.transact(async (tx) => {
        const order = await placeOrder(tx, { name: user, shop: "north" }, twoTeas);
        if (status === "paid") await payOrder(tx, order, "cash");
        return order;
      });
      return result;
    };
    return { db, orderTwoTeas, rejectionCodes: () => db.status().rejected.map(({ code }) => code) };
  };

  const [ann, bob] = [await openTill("Ann"), await openTill("Bob")];
  const syncTills = async (): Promise<void> => {
    for (const { db } of [ann, bob]) await db.sync();
  };
  const stockIn = async (area: string) => (await node.kinds.stock.totals({ of: "quantity", where: { area } }))[0]?.sum;
  return { node, tea, ann, bob, syncTills, stockIn };
};
