import { type DiscardedEntry, memoryStorage, openReplica } from "concordat";
import { memoryClientStorage, openClient, type Uuid } from "concordat/client";
import { expect, onTestFinished } from "vitest";
import type { Database } from "../server/node.ts";
import { createOwnerApi } from "../server/owner-api.ts";
import type { DayReport } from "../server/report.ts";
import { ownerRights, tillRights } from "../server/rights.ts";
import { createTillRoute } from "../server/shop.ts";
import { kinds } from "../shared/kinds.ts";
import { type PaymentMethod, payOrder, placeOrder, recordPayment, refundOrder } from "../shared/orders.ts";
import { registerTablet } from "../shared/tablets.ts";
import { cashUp, sumBy } from "../shared/takings.ts";

export const NORTH = { area: "all", code: "north", name: "North Street", timeZone: "Europe/Berlin" };
export const TEA = { sku: "0042", name: "Tea", cents: 300 };

/** Opens a real node in memory, with ten teas in stock and two tills. A till is offline outside `db.sync()`. */
export const openTestShop = async () => {
  const discarded: DiscardedEntry[] = [];
  const onDiscard = async (entries: AsyncIterable<DiscardedEntry>): Promise<void> => {
    for await (const entry of entries) discarded.push(entry);
  };
  const node = await openReplica({ storage: memoryStorage(), kinds, area: "area", onDiscard });
  onTestFinished(() => node.close());
  const tea = await node.kinds.product.create({ ...TEA, category: "Drinks" });
  await node.kinds.stock.create({ area: "north", product: tea, quantity: 10 });
  await node.kinds.shop.create(NORTH);
  await node.kinds.shop.create({ ...NORTH, code: "south", name: "South Quay" });

  /** Signs a tablet with an empty storage in. */
  const openTill = async (name: string, till: string) => {
    const cashier = { name, shop: "north", till };
    const rightsOf = async () => {
      const rights = await tillRights(node, "north", { till });
      return rights && { ...rights, user: till };
    };
    // This node has no partner from which lost writes could return.
    const route = createTillRoute(node, "north", rightsOf, { replicationTimeoutMs: 0 });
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
    await db.transact((tx) => registerTablet(tx, cashier));
    await db.sync();

    const orderTwoTeas = async (status: "open" | "paid", product = tea) => {
      const { result } = await db.transact(async (tx) => {
        const order = await placeOrder(tx, cashier, [{ ...TEA, product, quantity: 2 }]);
        if (status === "paid") await recordPayment(tx, cashier, order, "cash");
        return order;
      });
      return result;
    };
    return {
      db,
      route,
      cashier,
      orderTwoTeas,
      pay: (order: Uuid, method: PaymentMethod) => db.transact((tx) => payOrder(tx, cashier, order, method)),
      refund: (order: Uuid) => db.transact((tx) => refundOrder(tx, cashier, order)),
      cashUp: (day: string, countedCents?: number) =>
        db.transact((tx) => cashUp(tx, cashier, NORTH, day, countedCents)),
      rejectionCodes: () => db.status().rejected.map(({ code }) => code),
    };
  };

  for (const code of ["north-1", "north-2"])
    await node.kinds.till.create({ area: "north", code, name: code, firstDay: "2026-01-01" });
  const [ann, bob] = [await openTill("Ann", "north-1"), await openTill("Bob", "north-2")];
  const syncTills = async (): Promise<void> => {
    for (const { db } of [ann, bob]) await db.sync();
  };
  const stockIn = async (area: string) => (await node.kinds.stock.totals({ of: "quantity", where: { area } }))[0]?.sum;
  return { node, discarded, tea, ann, bob, openTill, syncTills, stockIn, owner: openOwnerPage(node) };
};

/** Sends the requests of the owner's page to a node. */
export const openOwnerPage = (node: Database) => {
  const api = createOwnerApi(node, async () => ({
    user: "owner",
    ...((await ownerRights(node, { roles: ["owner"] })) ?? expect.unreachable()),
  }));
  const post = async (...path: string[]) =>
    (await api.request(`/${path.map(encodeURIComponent).join("/")}`, { method: "POST" })).status;

  /** Returns what the page says about a day in the north, and checks that the CSV file adds up to the same takings. */
  const read = async (day: string) => {
    const days: DayReport[] = await (await api.request(`/report/${day}`)).json();
    const { isComplete, hold, shops } = days.at(-1) ?? expect.unreachable();
    const shop = shops.find(({ code }) => code === "north") ?? expect.unreachable();
    const rows = (await (await api.request(`/lines/${day}`)).text()).trim().split("\r\n").slice(1);
    expect(sumBy(rows, (row) => Number(row.split(",").at(-1)))).toBe(shop.takings.cents);
    const waitingFor = shop.problems.filter(({ writeOff }) => !writeOff).map(({ till }) => till);
    return { ...shop, isComplete, hold, cents: shop.takings.cents, waitingFor, rows };
  };
  const writeOffAll = async (day: string): Promise<void> => {
    for (const { key = "" } of (await read(day)).problems) expect(await post("write-off", day, "north", key)).toBe(204);
  };
  return { read, post, writeOffAll };
};
