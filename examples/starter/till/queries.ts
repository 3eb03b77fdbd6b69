// The live queries that several screens use. They run on the device, and their results include its unsent writes.
import type { Uuid } from "concordat/client";
import { useLiveQuery } from "concordat/client/react";
import { useEffect, useState } from "react";
import { dayOf } from "../shared/days.ts";
import { sumTakings, type Takings, takingsQueries } from "../shared/takings.ts";
import { useSession } from "./session.ts";

export const useStatus = () => {
  const { db } = useSession();
  return useLiveQuery(() => db.liveStatus(), [db]) ?? db.status();
};

export const useShops = () => {
  const { db } = useSession();
  return useLiveQuery(() => db.kinds.shop.live(), [db])?.entries.map((shop) => shop.attributes) ?? [];
};

/** Returns the first products that match. A large catalogue is searched instead of scrolled. */
export const useProducts = (search: string) => {
  const { db } = useSession();
  const follow = () =>
    db.kinds.product.live({ search, searchIn: ["name", "category", "sku"], orderBy: ["category", "name"], limit: 100 });
  return useLiveQuery(follow, [db, search], { keepPrevious: true })?.entries;
};

/** Returns a function that gives the shop's stock of these products. A sale recomputes no other product's stock. */
export const useStock = (products: readonly Uuid[]) => {
  const { db } = useSession();
  const follow = () =>
    db.kinds.stock.liveTotals({ of: "quantity", by: "product", where: { product: { in: products } } });
  const totals = useLiveQuery(follow, [db, products.join()], { keepPrevious: true });
  const byProduct = new Map(totals?.map(({ group, sum }) => [group.product, sum]));
  return (product: Uuid): number => byProduct.get(product) ?? 0;
};

/** Returns a day's takings of one till, or of the whole shop if `till` is omitted. */
export const useTakings = (day: string, till?: string): Takings | undefined => {
  const { db, shop } = useSession();
  const queries = takingsQueries(shop, day);
  const payments = useLiveQuery(() => db.kinds.order.liveTotals(queries.payments), [db, shop, day]);
  const refunds = useLiveQuery(() => db.kinds.order.liveTotals(queries.refunds), [db, shop, day]);
  return payments && refunds && sumTakings({ payments, refunds }, till);
};

/** Returns the shop's current day, even if the screen stays open overnight. */
export const useToday = (): string => {
  const { shop } = useSession();
  const [now, setNow] = useState(() => new Date());
  useEffect(() => {
    const timer = setInterval(() => setNow(new Date()), 60_000);
    return () => clearInterval(timer);
  }, []);
  return dayOf(now, shop.timeZone);
};
