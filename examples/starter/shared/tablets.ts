// Unsent sales exist only in a tablet's storage, so headquarters waits for each tablet, and not only for each till.
// A tablet whose storage was cleared counts as a new tablet.
import type { ClientDevice } from "concordat/client";
import { addDays, dayOf, earliest, latest, startOfDay } from "./days.ts";
import type { Attributes, Transaction } from "./kinds.ts";
import type { Cashier } from "./orders.ts";
import { readLaterReceipts } from "./receipts.ts";

type Till = Pick<Cashier, "shop" | "till">;

export type TillState = Awaited<ReturnType<typeof readTill>>;

/** Returns the last day on which a till may trade, if the till is being retired or its shop is closing. */
export const lastDayOf = (till?: Attributes<"till">, shop?: Attributes<"shop">): string | undefined =>
  till?.retiredOn && shop?.closedOn ? earliest(till.retiredOn, shop.closedOn) : (till?.retiredOn ?? shop?.closedOn);

/** Reads what this tablet knows about its till's days. */
export const readTill = async ({ kinds, device }: Transaction, { shop: area, till }: Till) => {
  const shopEntry = (await kinds.shop.first({ where: { code: area } }))?.attributes;
  const tillEntry = (await kinds.till.first({ where: { area, code: till } }))?.attributes;
  const tablet = device && (await kinds.tablet.first({ where: inService(till, device) }))?.attributes;
  const shop = { code: area, timeZone: shopEntry?.timeZone ?? "UTC" };
  const today = dayOf(new Date(), shop.timeZone);

  const { entries } = await kinds.cashUp.query({ where: { area, till } });
  const cashUps = entries
    .map(({ attributes }) => attributes)
    // Another tablet's cash-up closes only the days before this tablet's first day.
    .filter((one) => !tablet || !one.device || one.device === tablet.device || one.day < tablet.firstDay);
  const firstDay = tillEntry?.firstDay ?? today;
  const firstOpenDay = latest(firstDay, ...cashUps.map(({ day }) => addDays(day, 1)));

  return {
    shop,
    tablet,
    cashUps,
    today,
    firstDay,
    firstOpenDay,
    lastDay: lastDayOf(tillEntry, shopEntry),
    /** The day on which the next receipt counts. Even a clock that was reset cannot reopen a closed day. */
    tradingDay: latest(today, firstOpenDay),
  };
};

/** Returns the time by which a new entry will leave the tills. A reset clock must not make the entry look old. */
export const plausibleTime = ({ shop, tradingDay }: TillState): Date =>
  new Date(Math.max(Date.now(), startOfDay(addDays(tradingDay, -1), shop.timeZone).getTime()));

/** Tells headquarters to expect this tablet's cash-ups, unless the tablet has already done so. */
export const registerTablet = async (tx: Transaction, cashier: Till): Promise<TillState> => {
  const state = await readTill(tx, cashier);
  const { tablet, firstOpenDay: firstDay, lastDay = firstDay } = state;
  if (!tx.device || tablet || firstDay > lastDay) return state;

  const entry = { area: cashier.shop, till: cashier.till, firstDay };
  // If the shop's computer fails, a cleared tablet cannot send its registration again, but this tablet can name it.
  const { entries } = await tx.kinds.tablet.query({ where: { till: cashier.till, lastDay: { present: false } } });
  const predecessors = Object.fromEntries(entries.map(({ attributes }) => [attributes.device, attributes.firstDay]));
  await tx.kinds.tablet.create({ ...entry, device: tx.device.id, ...(entries.length > 0 && { predecessors }) });
  return state;
};

/** Tells headquarters that this tablet will take no more money. Throws if a day with receipts is still open. */
export const releaseTablet = async (tx: Transaction, cashier: Till): Promise<void> => {
  const { tablet, today, firstOpenDay } = await readTill(tx, cashier);
  if (!tx.device || !tablet) return;
  const day = await findUncountedDay(tx, cashier);
  if (day && day > today)
    throw new Error(
      `This till has traded since its cash-up, so signing out must wait until ${day}. Cash up on that day.`,
    );
  if (day) throw new Error(`This till has receipts on ${day}. Cash up that day first.`);
  await tx.kinds.tablet.modifyAll(inService(cashier.till, tx.device), { lastDay: addDays(firstOpenDay, -1) });
};

/** Returns the first day that the till has to cash up, because the day has receipts. */
export const findUncountedDay = async (tx: Transaction, cashier: Till): Promise<string | undefined> => {
  const { shop, firstOpenDay, tradingDay } = await readTill(tx, cashier);
  const receipts = await readLaterReceipts(tx.kinds.order, shop, addDays(firstOpenDay, -1));
  const days = receipts.flatMap(({ till, day }) => (till === cashier.till ? day : []));
  // The cash-up of the trading day also counts the receipts that a wrong clock has dated later.
  return days.length > 0 ? earliest(tradingDay, ...new Set(days)) : undefined;
};

const inService = (till: string, { id }: ClientDevice) => ({ till, device: id, lastDay: { present: false } }) as const;
