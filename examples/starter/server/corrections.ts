// A closed day never changes. A receipt that arrives for such a day, for example from a tablet that was written off and
// then found, counts on the first day that is still open.
import { addDays, dayOf } from "../shared/days.ts";
import { countReceipts, readReceipts, type Shop } from "../shared/receipts.ts";
import type { Database } from "./node.ts";
import { attributesOf } from "./shop-records.ts";

/** For this many days, a day with a write-off is searched for late receipts even if nobody opens it. */
const WATCHED_DAY_COUNT = 90;

/** Books the late receipts of the days from `from` to `until`, and of the recent days with a write-off. */
export const bookCorrections = async (db: Database, codes: readonly string[], from: string, until: string) => {
  const where = { hasWriteOff: true, day: { gte: addDays(dayOf(new Date(), "UTC"), -WATCHED_DAY_COUNT) } };
  // A lost tablet's last sales can belong to the next day.
  for (const { area, day } of await attributesOf(db.kinds.closedDay.query({ where })))
    if (day < from || day >= until) await searchDays(db, [area], day, addDays(day, 1));
  await searchDays(db, codes, from, until);
};

const searchDays = async (db: Database, codes: readonly string[], from: string, until: string): Promise<void> => {
  const { kinds } = db;
  const closedDays = await attributesOf(kinds.closedDay.query({ where: { day: { gte: from, lte: until } } }));
  for (const code of closedDays.length > 0 ? codes : []) {
    const own = closedDays.filter(({ area }) => area === code);
    const { timeZone = "UTC" } = own[0] ?? (await kinds.shop.first({ where: { code } }))?.attributes ?? {};
    const shop = { code, timeZone };
    const countOn = await countReceipts(kinds.order, shop, from, until);
    const corrections = await attributesOf(kinds.correction.query({ where: { area: code } }));

    for (const day of new Set(closedDays.map((closed) => closed.day))) {
      const closed = own.find((one) => one.day === day);
      // If a restore has lost this shop's entry, report.ts computes the day again.
      if (!closed && closedDays.some((one) => one.day === day && one.shops.includes(code))) continue;
      const counted = new Set(Object.keys(closed?.receipts ?? {}));
      for (const correction of corrections)
        if (correction.day === day) counted.delete(correction.receipt);
        else if (correction.takenOn === day) counted.add(correction.receipt);
      if (countOn(day) !== counted.size) await bookLateReceipts(db, shop, day, counted);
    }
  }
};

const bookLateReceipts = async (db: Database, shop: Shop, takenOn: string, counted: ReadonlySet<string>) => {
  const late = (await readReceipts(db.kinds.order, shop, takenOn)).filter(({ id }) => !counted.has(id));
  if (late.length === 0) return;
  await db.transact(async ({ kinds }) => {
    let day = dayOf(new Date(), shop.timeZone);
    while ((await kinds.closedDay.count({ day })) > 0) day = addDays(day, 1);
    for (const { id: receipt, till, method, cents } of late)
      if ((await kinds.correction.count({ area: shop.code, receipt })) === 0)
        await kinds.correction.save({ area: shop.code, receipt, till, ...(method && { method }), cents, takenOn, day });
  });
};
