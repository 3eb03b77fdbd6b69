import { registerHooks } from "node:module";
import type { Kinds, Uuid } from "@concordat/replica";
import type { Rights } from "@concordat/sync";
import { sampleUuid } from "../sample/sample-entries.js";
import { PRODUCTS_OF_SITE, productsOfSale, SHOP_KINDS, SITE, writeSale } from "../sample/sample-shop.js";
import type { SaleWrites } from "../sample/scripted-till.js";
import { PRODUCTS, productAt, type ShopSetup } from "./shop-data.js";

/** A schema, and the writes of a shop that has it. */
export interface ShopSchema {
  readonly kinds: Kinds;
  readonly rights: Omit<Rights<Kinds>, "user">;
  readonly allows: NonNullable<Rights<Kinds>["allows"]>;
  readonly products: number;
  createProduct(writes: SaleWrites, at: number): Promise<unknown>;
  sell(writes: SaleWrites, number: number, area: string): Promise<unknown>;
}

export const loadSchema = async ({ schema }: ShopSetup): Promise<ShopSchema> =>
  schema === "plain" ? PLAIN : loadStarter();

const PLAIN: ShopSchema = {
  kinds: SHOP_KINDS,
  rights: { ...SITE, kinds: ["product", "order", "line"] },
  allows: ({ after }) => after !== undefined,
  products: PRODUCTS,
  createProduct: ({ kinds }, at) =>
    kinds.product.create(
      { ...productAt(at), area: at < PRODUCTS_OF_SITE ? "north" : "south", stock: 1_000 },
      { uuid: sampleUuid(at) },
    ),
  sell: (writes, number, area) => writeSale(writes as never, number, area, productsOfSale(Math.abs(number))),
};

const TILL_CODE = "N1";

/** Loads the schema and the write rules from the starter of the measured checkout. */
const loadStarter = async (): Promise<ShopSchema> => {
  const library = import.meta.resolve("@concordat/concordat");
  const installed: Readonly<Record<string, string>> = {
    concordat: library,
    "concordat/client": import.meta.resolve("@concordat/concordat/client"),
  };
  // The starter is not installed. The package `concordat` has the starter's other dependencies for its own tests.
  registerHooks({
    resolve: (name, context, next) =>
      !name.startsWith(".") && context.parentURL?.includes("/examples/starter/")
        ? next(installed[name] ?? name, { ...context, parentURL: library })
        : next(name, context),
  });
  const load = (path: string) => import(new URL(`../../../examples/starter/${path}`, library).href);
  const [{ kinds }, { checkWrite }] = [await load("shared/kinds.ts"), await load("server/check-write.ts")];
  const stocks = Array.from({ length: PRODUCTS_OF_SITE }, (_, at) => sampleUuid(-1 - at));
  const stockOf = new Map(stocks.map((stock, at) => [sampleUuid(at), stock]));
  return {
    kinds,
    rights: { ...SITE, kinds: ["order", "line", "stock"], grants: [{ reads: ["all"], kinds: ["product"] }] },
    allows: (change, reader) => checkWrite(change, reader, TILL_CODE),
    products: PRODUCTS_OF_SITE,
    createProduct: async ({ kinds }, at) => {
      const { title: name, ...others } = productAt(at);
      const product = await kinds.product.create({ ...others, name }, { uuid: sampleUuid(at) });
      await kinds.stock.create({ area: "north", product, quantity: 1_000 }, { uuid: stocks[at] });
    },
    // These are the writes of the starter's `placeOrder` and `recordPayment`.
    sell: async ({ kinds }, number, area) => {
      const [now, sold] = [new Date(), productsOfSale(Math.abs(number))];
      const order = await kinds.order.create({ area, status: "open", cashier: "Ann", cents: 960, changedAt: now });
      const line = { order, sku: "sku-1", name: "Loose leaf tea", cents: 320, quantity: 1, totalCents: 320 };
      for (const product of sold) await kinds.line.create({ ...line, product });
      const payment = { method: "card", paymentTill: TILL_CODE, paymentCashier: "Ann", paidCents: 960 };
      const times = { paidAt: now, paidOn: now.toISOString().slice(0, 10), changedAt: now };
      await kinds.order.modify(order, { ...payment, ...times, status: "paid" });
      for (const product of sold)
        await kinds.stock.modify(stockOf.get(product) as Uuid, { quantity: { increment: -1 } });
    },
  };
};
