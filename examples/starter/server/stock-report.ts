import type { Database } from "./node.ts";
import { attributesOf } from "./shop-records.ts";

/** A large catalogue is searched instead of scrolled. */
const PRODUCTS_MAX = 20;

export type StockReport = Awaited<ReturnType<typeof reportStock>>;

/** Returns the stock in these shops of the first products that match a search. */
export const reportStock = async ({ kinds }: Database, areas: readonly string[], search: string) => {
  const shops = await attributesOf(kinds.shop.query({ where: { code: { in: areas } } }));
  shops.sort((a, b) => a.name.localeCompare(b.name));
  const searchIn = ["name", "category", "sku"] as const;
  // Without an order, a search lists its best match first.
  const orderBy = search.trim() ? undefined : "name";
  const { entries, next } = await kinds.product.query({ search, searchIn, typos: true, orderBy, limit: PRODUCTS_MAX });
  const where = { product: { in: entries.map(({ uuid }) => uuid) } };
  const totals = await kinds.stock.totals({ of: "quantity", by: ["area", "product"], where });
  const sums = new Map(totals.map(({ group, sum }) => [`${group.area} ${group.product}`, sum]));
  return {
    shops: shops.map(({ code, name }) => ({ code, name })),
    products: entries.map(({ uuid, attributes: { name } }) => ({
      uuid,
      name,
      quantities: Object.fromEntries(shops.map(({ code }) => [code, sums.get(`${code} ${uuid}`) ?? 0])),
    })),
    hasMore: next !== undefined,
  };
};
