import { randomInt } from "node:crypto";
import { addDays, dayOf, daysUntil, startOfDay } from "../shared/days.ts";
import type { Transaction } from "../shared/kinds.ts";
import { type Cashier, type Line, placeOrder } from "../shared/orders.ts";
import { cashUp } from "../shared/takings.ts";
import { SHOPS, TILLS, TIME_ZONE } from "./chain.ts";

const PAST_DAY_COUNT = 13;
const HOUR_MS = 3_600_000;

const PRODUCTS = [
  { sku: "1001", name: "Flat white", category: "Drinks", cents: 380, icon: "coffee" },
  { sku: "1002", name: "Green tea", category: "Drinks", cents: 290, icon: "leaf" },
  { sku: "1003", name: "Lemonade", category: "Drinks", cents: 340, icon: "soda" },
  { sku: "1004", name: "Orange juice", category: "Drinks", cents: 420, icon: "citrus" },
  { sku: "1005", name: "Butter croissant", category: "Bakery", cents: 240, icon: "croissant" },
  { sku: "1006", name: "Carrot cake", category: "Bakery", cents: 450, icon: "cake" },
  { sku: "1007", name: "Oat cookie", category: "Bakery", cents: 190, icon: "cookie" },
  { sku: "1008", name: "Sourdough loaf", category: "Bakery", cents: 560, icon: "wheat" },
  { sku: "1009", name: "Club sandwich", category: "Lunch", cents: 690, icon: "sandwich" },
  { sku: "1010", name: "Garden salad", category: "Lunch", cents: 750, icon: "salad" },
  { sku: "1011", name: "Pizza slice", category: "Lunch", cents: 480, icon: "pizza" },
  { sku: "1012", name: "Tomato soup", category: "Lunch", cents: 590, icon: "soup" },
];

/** Fills an empty database with the shops and the catalogue, and with past sales for the owner's chart. */
export const seedChain = async (tx: Transaction): Promise<void> => {
  const { kinds } = tx;
  if ((await kinds.shop.count()) > 0) return;

  const lines: Line[] = [];
  for (const { sku, name, cents, ...rest } of PRODUCTS) {
    const product = await kinds.product.create({ sku, name, cents, ...rest });
    for (const { code } of SHOPS) await kinds.stock.create({ area: code, product, quantity: 40 });
    lines.push({ product, sku, name, cents, quantity: 3 });
  }

  const today = dayOf(new Date(), TIME_ZONE);
  for (const { code, name, cashiers } of SHOPS) {
    await kinds.shop.create({ code, name, timeZone: TIME_ZONE });
    for (const cashier of cashiers) await kinds.cashier.create({ area: code, name: cashier });
    for (const till of TILLS.filter(({ area }) => area === code)) {
      await kinds.till.create({ ...till, firstDay: addDays(today, -PAST_DAY_COUNT) });
      for (const day of daysUntil(addDays(today, -1), PAST_DAY_COUNT))
        await seedDay(tx, { name: cashiers[0], shop: code, till: till.code }, day, lines);
    }
  }
};

const seedDay = async (tx: Transaction, cashier: Cashier, day: string, lines: readonly Line[]): Promise<void> => {
  for (const line of lines.filter(() => randomInt(3) === 0)) {
    const paidAt = new Date(startOfDay(day, TIME_ZONE).getTime() + randomInt(8 * HOUR_MS, 18 * HOUR_MS));
    const method = randomInt(3) === 0 ? "cash" : "card";
    const payment = { method, paymentTill: cashier.till, paidAt, paidOn: day } as const;
    await tx.kinds.order.modify(await placeOrder(tx, cashier, [line]), {
      ...payment,
      status: "paid",
      changedAt: paidAt,
    });
  }
  await cashUp(tx, cashier, { code: cashier.shop, timeZone: TIME_ZONE }, day);
};
