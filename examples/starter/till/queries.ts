// The live queries that several screens use. They run on the device, and their results include its unsent writes.
import type { Uuid } from "concordat/client";
import { useLiveQuery } from "concordat/client/react";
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
    db.kinds.product.live({ search, searchIn: ["name", "category"], orderBy: ["category", "name"], limit: 100 });
  return useLiveQuery(follow, [db, search], { keepPrevious: true })?.entries;
};

/** Returns a function that gives the shop's stock of a product. */
export const useStock = () => {
  const { db } = useSession();
  const totals = useLiveQuery(() => db.kinds.stock.liveTotals({ of: "quantity", by: "product" }), [db]);
  const byProduct = new Map(totals?.map(({ group, sum }) => [group.product, sum]));
  return (product: Uuid): number => byProduct.get(product) ?? 0;
};
