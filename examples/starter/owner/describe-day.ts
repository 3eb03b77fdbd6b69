import type { DayReport, ShopReport } from "../server/report.ts";
import { formatCount, formatDifference } from "../shared/format.ts";

/** Returns the verdict on a day. A complete day is in order only if it has no write-off, and no till's cash differs. */
export const describeDay = (report: DayReport): { text: string; isInOrder: boolean } => {
  if (!report.isComplete) return { text: describeOpenDay(report), isInOrder: false };
  const differences = report.shops.flatMap((shop) =>
    shop.tills.flatMap(({ code, cashDifference }) =>
      cashDifference ? `${nameOf(shop, code)}: ${formatDifference(cashDifference)}` : [],
    ),
  );
  const writeOffCount = report.shops.flatMap(({ problems }) => problems).length;
  if (writeOffCount + differences.length > 0) {
    const verdict =
      writeOffCount > 0 ? `Final, with ${formatCount(writeOffCount, "write-off")}.` : "Yes, but the cash differs.";
    return { text: [verdict, ...differences].join("\n"), isInOrder: false };
  }
  const hasTills = report.shops.some(({ tills }) => tills.length > 0);
  return {
    text: hasTills ? "Yes. Every till's cash-up matches." : "No till was in service on this day.",
    isInOrder: true,
  };
};

const describeOpenDay = ({ shops, hold }: DayReport): string => {
  if (hold === "restored") return "Unknown. Headquarters was restored from a backup.";
  if (hold) return "Unknown. Some writes of the shops are waiting for approval.";
  const tills = shops.flatMap((shop) => shop.tills);
  const open = shops.flatMap((shop) => shop.problems).filter((problem) => !problem.writeOff);
  const waiting = tills.filter(({ code }) => open.some(({ till }) => till === code));
  if (waiting.length > 0) return `Not yet. Waiting for ${waiting.length} of ${formatCount(tills.length, "till")}.`;
  return open.length > 0 ? "Not yet." : "Not yet. The day is still open in another shop, or has not ended.";
};

export const nameOf = ({ name, tills }: ShopReport, till: string | undefined): string =>
  till ? `${name} · ${tills.find(({ code }) => code === till)?.name ?? till}` : name;
