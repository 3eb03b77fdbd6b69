// Reads everything except the orders that headquarters needs in order to judge a shop's days.
import { addDays, dayOf, startOfDay } from "../shared/days.ts";
import type { Attributes, Entry } from "../shared/kinds.ts";
import type { Shop } from "../shared/receipts.ts";
import type { Database } from "./node.ts";
import { readRejection } from "./read-rejection.ts";

/** This is several times as many cash-ups as a till makes in the days of one report. */
const CASH_UPS_MAX = 60;

/** A registration is missing only if a shop's computer has lost it, so a sound tablet names very few such tablets. */
const MISSING_PREDECESSORS_MAX = 3;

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
    tablets: await readTablets(db, shop),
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
const readTablets = async (db: Database, { code: area, timeZone }: Shop) => {
  const read = async () => (await db.kinds.tablet.query({ where: { area } })).entries;
  const stored = await read();
  const missing = findMissingTablets(stored);
  if (missing.length > 0)
    await db.transact(async ({ kinds }) => {
      for (const tablet of missing) await kinds.tablet.create({ area, ...tablet });
    });
  return (missing.length > 0 ? await read() : stored).map(({ uuid, attributes, createdAt }) => ({
    uuid,
    attributes,
    registeredOn: dayOf(new Date(createdAt.ts / 1_000), timeZone),
  }));
};

/** Returns the predecessors that have no entry. If a tablet names too many of them, one entry stands for them all. */
const findMissingTablets = (tablets: readonly Entry<"tablet">[]) => {
  const keyOf = (till: string, device: string): string => JSON.stringify([till, device]);
  const known = new Set(tablets.map(({ attributes: { till, device } }) => keyOf(till, device)));
  const missing = new Map<string, Pick<Attributes<"tablet">, "till" | "device" | "firstDay">>();
  for (const { uuid, attributes } of tablets) {
    const { till, predecessors = {} } = attributes;
    const unknown = Object.entries(predecessors).filter(([device]) => !known.has(keyOf(till, device)));
    const standIn = [`predecessors of ${uuid}`, unknown.map(([, day]) => day).sort()[0] ?? ""] as const;
    for (const [device, firstDay] of unknown.length > MISSING_PREDECESSORS_MAX ? [standIn] : unknown)
      if (!known.has(keyOf(till, device))) missing.set(keyOf(till, device), { till, device, firstDay });
  }
  return [...missing.values()];
};

const readRejections = async (db: Database, shop: Shop, from: string) => {
  // A sale after a cash-up can be rejected on the day before its trading day.
  const where = { area: shop.code, rejectedAt: { gte: startOfDay(addDays(from, -2), shop.timeZone) } };
  const rejections = [];
  for (const rejection of await attributesOf(db.kinds.rejection.query({ where, orderBy: "rejectedAt" })))
    rejections.push(await readRejection(db, shop, rejection));
  // A receipt has several reports, and only the till's report of the discard says what the cashier has done.
  const byReceipt = Map.groupBy(
    rejections.flatMap(({ till, receipts }) => receipts.map((receipt) => ({ till, receipt }))),
    ({ till, receipt }) => `${till} ${receipt.id} ${receipt.time?.getTime()}`,
  );
  for (const reports of byReceipt.values()) {
    const isHandedBack = reports.some(({ receipt }) => receipt.isHandedBack);
    const isDiscarded = reports.some(({ receipt }) => receipt.isDiscarded);
    for (const { receipt } of reports) Object.assign(receipt, { isHandedBack, isDiscarded });
  }
  return rejections;
};

export const attributesOf = async <T>(page: Promise<{ entries: readonly { attributes: T }[] }>): Promise<T[]> =>
  (await page).entries.map(({ attributes }) => attributes);
