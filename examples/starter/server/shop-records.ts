// Reads everything except the orders that headquarters needs in order to judge a shop's days.
import type { RejectedWrite } from "concordat/client";
import * as v from "valibot";
import { addDays, dayOf, isDay, startOfDay } from "../shared/days.ts";
import type { Attributes, Entry } from "../shared/kinds.ts";
import { RECEIPT_TYPES, receiptIdOf, type Shop } from "../shared/receipts.ts";
import { unwrapValues } from "../shared/rejections.ts";
import type { Database } from "./node.ts";

/** This is several times as many cash-ups as a till makes in the days of one report. */
const CASH_UPS_MAX = 60;

export type ShopRecords = Awaited<ReturnType<typeof readShopRecords>>;

/** Returns the codes of all shops. The tills define them, so a shop counts even if its own entry is missing. */
export const readShopCodes = async ({ kinds }: Database): Promise<string[]> => {
  const codes = (await attributesOf(kinds.shop.query())).map(({ code }) => code);
  const by = "area";
  for (const totals of [kinds.till.totals({ by }), kinds.tablet.totals({ by }), kinds.cashUp.totals({ by })])
    for (const { group } of await totals) if (group.area) codes.push(group.area);
  return [...new Set(codes)];
};

/**
 * Reads a shop's records for the days from `from` to `until`. Replication continues meanwhile, so the cash-ups are read
 * first. Whatever a tablet had sent before one of these cash-ups is then visible to the later reads.
 */
export const readShopRecords = async (db: Database, area: string, from: string, until: string) => {
  const { kinds } = db;
  const cashUps = await readCashUps(db, area, from);
  const closedDays = await attributesOf(kinds.closedDay.query({ where: { area, day: { gte: from, lte: until } } }));
  const entry = (await kinds.shop.first({ where: { code: area } }))?.attributes;
  const { name, timeZone } = entry ?? closedDays[0] ?? { name: area, timeZone: "UTC" };
  const shop = { code: area, name, timeZone };
  return {
    shop,
    entry,
    today: dayOf(new Date(), timeZone),
    cashUps,
    closedDays,
    tills: await attributesOf(kinds.till.query({ where: { area } })),
    tablets: await readTablets(db, area),
    rejections: await readRejections(db, shop, from),
    gaps: await attributesOf(kinds.gap.query({ where: { area } })),
    writeOffs: await attributesOf(kinds.writeOff.query({ where: { area } })),
    corrections: await attributesOf(kinds.correction.query({ where: { area } })),
  };
};

/** Returns each till's next cash-ups. A cash-up after a holiday also covers the days before it. */
const readCashUps = async ({ kinds }: Database, area: string, from: string) => {
  const cashUps: Attributes<"cashUp">[] = [];
  for (const { group } of await kinds.cashUp.totals({ by: "till", where: { area } })) {
    const where = { area, till: group.till ?? "", day: { gte: from } };
    cashUps.push(...(await attributesOf(kinds.cashUp.query({ where, orderBy: "day", limit: CASH_UPS_MAX }))));
  }
  return cashUps;
};

/** Returns a shop's tablets. A tablet that is known only from its successor's entry is registered again first. */
const readTablets = async ({ kinds }: Database, area: string): Promise<readonly Entry<"tablet">[]> => {
  const tablets = [...(await kinds.tablet.query({ where: { area } })).entries];
  for (const { till, predecessors = {} } of tablets.map(({ attributes }) => attributes))
    for (const [device, firstDay] of Object.entries(predecessors)) {
      if (tablets.some(({ attributes }) => attributes.till === till && attributes.device === device)) continue;
      await kinds.tablet.create({ area, till, device, firstDay });
      tablets.push(...(await kinds.tablet.query({ where: { area, till, device } })).entries);
    }
  return tablets;
};

const readRejections = async (db: Database, shop: Shop, from: string) => {
  // A sale after a cash-up can be rejected on the day before its trading day.
  const where = { area: shop.code, rejectedAt: { gte: startOfDay(addDays(from, -2), shop.timeZone) } };
  const rejections = [];
  for (const rejection of await attributesOf(db.kinds.rejection.query({ where, orderBy: "rejectedAt" })))
    rejections.push(await readRejection(db, shop, rejection));
  return rejections;
};

// The writes of a rejected transaction have not passed the schema, so they may contain anything.
const Writes = v.pipe(
  v.string(),
  v.parseJson(),
  v.array(v.object({ kind: v.string(), uuid: v.pipe(v.string(), v.uuid()), changes: v.record(v.string(), v.any()) })),
);

/** Adds the payments and refunds in a rejected transaction, and whether each has arrived since. */
const readRejection = async (db: Database, { timeZone }: Shop, rejection: Attributes<"rejection">) => {
  const rejectedOn = dayOf(rejection.rejectedAt, timeZone);
  const writes = v.parse(v.fallback(Writes, []), rejection.writes) as unknown as RejectedWrite[];
  const receipts = [];
  for (const { uuid, changes } of writes.filter(({ kind }) => kind === "order").map(unwrapValues))
    for (const { type, on, at, by } of RECEIPT_TYPES) {
      // A cash-up that corrects the date of a wrong clock writes only the day. That day must wait for the receipt too.
      if (!changes[by] && !changes[on]) continue;
      const time = new Date(String(changes[at]));
      const stated = String(changes[on] ?? (time.toJSON() && dayOf(time, timeZone)));
      const day = isDay(stated) && stated <= addDays(rejectedOn, 1) ? stated : rejectedOn;
      // A cashier can retry a receipt, or enter it again. If the order has an earlier one, money changed hands twice.
      const order = (await db.kinds.order.get(uuid))?.attributes;
      const isStored = order?.[by] === rejection.till && !((order[at] ?? time) < time);
      const awaitsItsDay = !changes[by] && (order?.[on] ?? day) > addDays(dayOf(new Date(), timeZone), 1);
      const hasArrived = isStored && !awaitsItsDay;
      receipts.push({ id: receiptIdOf(type, uuid), day, hasArrived });
    }
  return { ...rejection, rejectedOn, receipts };
};

export const attributesOf = async <T>(page: Promise<{ entries: readonly { attributes: T }[] }>): Promise<T[]> =>
  (await page).entries.map(({ attributes }) => attributes);
