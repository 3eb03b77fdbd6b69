// Decides what keeps a shop's day open. These functions read nothing but their arguments.
import { addDays, dayOf } from "../shared/days.ts";
import { formatCount, formatMoney } from "../shared/format.ts";
import type { Receipt } from "../shared/receipts.ts";
import { lastDayOf } from "../shared/tablets.ts";
import { sumBy } from "../shared/takings.ts";
import type { ShopRecords } from "./shop-records.ts";

export interface Problem {
  /** Identifies the problem in a write-off. It is absent if the problem cannot be written off. */
  readonly key?: string;
  /** The code of the till, unless the problem concerns the whole shop. */
  readonly till?: string;
  readonly text: string;
  readonly remedy: string;
}

/** A till resends the last six days, so a gap can affect only the days before those. */
export const RESENT_DAY_COUNT = 5;

/** Returns the tills that were in service on a day, or that were used although they were not. */
export const findTills = (records: ShopRecords, day: string, receipts: readonly Receipt[]): string[] => {
  const { entry, tills, cashUps, rejections } = records;
  const codes = [
    ...tills.filter((till) => till.firstDay <= day && day <= (lastDayOf(till, entry) ?? day)).map(({ code }) => code),
    ...findTablets(records, day).map(({ attributes }) => attributes.till),
    ...receipts.map(({ till }) => till),
    ...cashUps.filter((one) => one.day === day).map(({ till }) => till),
    ...rejections.filter((one) => one.receipts.some((receipt) => receipt.day === day)).map(({ till }) => till),
  ];
  return [...new Set(codes)].sort();
};

/** Returns the problems of a day, including those that have been written off. */
export const findProblems = (records: ShopRecords, day: string, receipts: readonly Receipt[]): Problem[] => {
  const tills = findTills(records, day, receipts);
  const problems: Problem[] = tills.flatMap((till) => {
    const arrived = receipts.filter((receipt) => receipt.till === till);
    return [findMissingCashUps, findMissingReceipts, findRejectedReceipts, findGaps]
      .flatMap((find) => find(records, day, till, arrived))
      .map((problem) => ({ ...problem, till }));
  });
  if (tills.length > 0 && !records.entry)
    problems.push({ text: "The shop's entry is missing.", remedy: "Add the shop again, with the same code." });
  return problems;
};

export const tabletKeyOf = (uuid: string): string => `tablet ${uuid}`;

export const rejectionKeyOf = (till: string, receipt: string): string => `rejection ${till} ${receipt}`;

/** Returns whether the money of a rejected receipt is neither in the takings, nor back with its owner. */
export const isMissing = (receipt: { hasArrived: boolean; isHandedBack: boolean }): boolean =>
  !receipt.hasArrived && !receipt.isHandedBack;

type Finder = (records: ShopRecords, day: string, till: string, arrived: readonly Receipt[]) => Problem[];

const findTablets = ({ tablets }: ShopRecords, day: string) =>
  tablets.filter(({ attributes: { firstDay, lastDay = day } }) => firstDay <= day && day <= lastDay);

const findMissingCashUps: Finder = (records, day, till, arrived) => {
  const cashUps = records.cashUps.filter((one) => one.till === till && one.day >= day);
  const tablets = findTablets(records, day).filter(({ attributes }) => attributes.till === till);
  const silent = tablets.filter(({ attributes }) => !cashUps.some(({ device }) => device === attributes.device));
  const text = arrived.length === 0 ? "Nothing has arrived." : `No cash-up has arrived, only ${formatTally(arrived)}.`;
  const remedy = "Cash up at the till, and let it sync. If the till cannot close this day, write the day off.";
  const unclosed = { key: `cash-up ${till} ${day}`, text, remedy };
  if (silent.length === 0) return cashUps.some((one) => one.from <= day) ? [] : [unclosed];

  const hasSeveral = tablets.some(({ attributes }) => attributes.device !== tablets[0]?.attributes.device);
  const problems = silent.map(({ uuid, registeredOn }) => {
    const which = `The till has had several tablets. The tablet that was registered on ${registeredOn} has not cashed up.`;
    return {
      key: tabletKeyOf(uuid),
      text: hasSeveral ? which : text,
      remedy: "Cash up on the tablet, and let it sync. If the tablet was lost, cleared or retired, write it off.",
    };
  });
  // Only a cash-up closes the till's day. Until then, a tablet that headquarters has not heard of can add receipts.
  const isWrittenOff = problems.every(({ key }) => records.writeOffs.some(({ problem }) => problem === key));
  return isWrittenOff && cashUps.length === 0 && admitsTablets(records, day, till) ? [...problems, unclosed] : problems;
};

/** Returns whether another tablet could be signed in as this till, and trade on the day. */
const admitsTablets = ({ tills, entry }: ShopRecords, day: string, till: string): boolean =>
  tills.some((one) => one.code === till && !one.isLocked && day <= (lastDayOf(one, entry) ?? day));

const findMissingReceipts: Finder = ({ cashUps, rejections }, day, till, arrived) => {
  const ofDay = cashUps.filter((one) => one.till === till && one.day === day);
  ofDay.sort((a, b) => a.madeAt.getTime() - b.madeAt.getTime());
  const listed = new Map(ofDay.flatMap(({ receipts }) => Object.entries(receipts)));
  for (const { id, cents } of arrived) if (listed.get(id) === cents) listed.delete(id);
  // findRejectedReceipts reports these, unless their money has been handed back.
  for (const rejection of rejections.filter((one) => one.till === till))
    for (const receipt of rejection.receipts) if (receipt.day === day && !receipt.hasArrived) listed.delete(receipt.id);
  const missing = [...listed.values()].map((cents) => ({ cents }));
  if (missing.length === 0) return [];
  const text = `Headquarters lacks ${formatTally(missing)} that the till has counted.`;
  const remedy = "Wait until the shop has sent everything. If the orders were deleted or lost, write them off.";
  return [{ key: `receipts ${till} ${day}`, text, remedy }];
};

const REVIEW =
  'Tap "Review" at the till, and follow its advice. If it offers "Try again", do not enter the receipt a second time, which could count it twice. After a restore, switch every till on first. Write the receipt off only if the till cannot send it.';
const DISCARDED =
  "The cashier has discarded the till's notice, so the till cannot send this receipt. Ask the cashier what has become of the money, and write the receipt off.";

const findRejectedReceipts: Finder = ({ rejections }, day, till) => {
  const problems = new Map<string, Problem>();
  for (const { receipts, subject, reason } of rejections.filter((one) => one.till === till))
    for (const { id, isDiscarded } of receipts.filter((receipt) => receipt.day === day && isMissing(receipt))) {
      const key = rejectionKeyOf(till, id);
      const remedy = isDiscarded ? DISCARDED : REVIEW;
      if (!problems.has(key)) problems.set(key, { key, text: `${subject} was rejected. ${reason}`, remedy });
    }
  return [...problems.values()];
};

/** A cash-up from before the gap still lists what the till has forgotten since, so its days are not in doubt. */
const findGaps: Finder = ({ cashUps, gaps, shop }, day, till) => {
  const covering = cashUps.filter((one) => one.till === till && one.from <= day && day <= one.day);
  return gaps
    .filter(({ foundAt }) => !covering.some(({ madeAt }) => madeAt < foundAt))
    .map((gap) => ({ ...gap, foundOn: dayOf(gap.foundAt, shop.timeZone) }))
    .filter((gap) => gap.till === till && day <= addDays(gap.foundOn, -RESENT_DAY_COUNT))
    .map(({ key, foundOn }) => ({
      key: `gap ${key}`,
      text: `On ${foundOn}, the shop's computer lacked old sales that the till could not send again.`,
      remedy:
        "Restore the shop's newest backup if you have one. Then compare the day with your records, and write it off. Count the stock again, because deliveries and counts may be missing too.",
    }));
};

const formatTally = (receipts: readonly { cents: number }[]): string =>
  `${formatCount(receipts.length, "receipt")} for ${formatMoney(sumBy(receipts, ({ cents }) => cents))}`;
