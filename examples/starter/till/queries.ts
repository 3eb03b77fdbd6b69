// The live queries that several screens use. They run on the device, and their results include its unsent writes.
import type { Uuid } from "concordat/client";
import { useLiveQuery } from "concordat/client/react";
import { useEffect, useState } from "react";
import { readTill } from "../shared/tablets.ts";
import { type Session, useSession } from "./session.ts";

export const useStatus = () => {
  const { db } = useSession();
  const status = useLiveQuery(() => db.liveStatus(), [db]) ?? db.status();
  // These two codes ask for a correction of the page. The till keeps syncing meanwhile.
  const hasSyncFailed = !!status.problem && !["schema_mismatch", "unsent_writes"].includes(status.problem.code);
  return { ...status, hasSyncFailed };
};

export const useShops = () => {
  const { db } = useSession();
  return useLiveQuery(() => db.kinds.shop.live(), [db])?.entries.map((shop) => shop.attributes) ?? [];
};

export type ProductFilter = { readonly isActive?: true };

/** Returns the first products that match. A large catalogue is searched instead of scrolled. */
export const useProducts = (search: string, where: ProductFilter) => {
  const { db } = useSession();
  const searchIn = ["name", "category", "sku"] as const;
  // Without an order, a search lists its best match first.
  const orderBy = search.trim() ? undefined : (["category", "name"] as const);
  const follow = () => db.kinds.product.live({ where, search, searchIn, typos: true, orderBy, limit: 100 });
  return useLiveQuery(follow, [db, search, where.isActive], { keepPrevious: true })?.entries;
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

/** Returns the orders that wait for their payment, newest first. */
export const useUnpaidOrders = () => {
  const { db } = useSession();
  const follow = () =>
    db.kinds.order.live({
      where: { status: "open" },
      orderBy: "changedAt",
      reverse: true,
      include: { "line.order": true },
    });
  return useLiveQuery(follow, [db])?.entries;
};

/** Returns what this tablet knows about its till's days. */
export const useTillState = () => useRead(readOwnTill, true);

const readOwnTill = ({ db, cashier }: Session) => readTill(db, cashier);

/** Runs a function that needs several queries, and runs it again after each order or cash-up. */
export const useOrderRead = <T>(read: (session: Session) => Promise<T>): T | undefined => {
  const { db } = useSession();
  const orders = useLiveQuery(() => db.kinds.order.liveTotals({ of: "cents", by: "status" }), [db]);
  return useRead(read, orders);
};

/**
 * Reads again after each cash-up, when `trigger` changes, and every minute, because a screen may stay open overnight.
 */
const useRead = <T>(read: (session: Session) => Promise<T>, trigger: unknown): T | undefined => {
  const session = useSession();
  const { db } = session;
  const cashUps = useLiveQuery(() => db.kinds.cashUp.liveTotals({}), [db]);
  const [result, setResult] = useState<T>();
  useEffect(() => {
    if (!trigger || !cashUps) return;
    const refresh = (): void => void read(session).then(setResult);
    refresh();
    const timer = setInterval(refresh, 60_000);
    return () => clearInterval(timer);
  }, [read, session, trigger, cashUps]);
  return result;
};
