import { useState } from "react";
import { daysUntil } from "../../shared/days.ts";
import { describeWrites } from "../../shared/describe-writes.ts";
import { formatCount, formatDay, formatDifference, formatMoney, parseMoney } from "../../shared/format.ts";
import { readReceipts } from "../../shared/receipts.ts";
import { reportRejections } from "../../shared/rejections.ts";
import { readTill } from "../../shared/tablets.ts";
import {
  cashUp,
  expectedCashOf,
  isClosed,
  readDueReceipts,
  sumBy,
  sumTakings,
  type Takings,
} from "../../shared/takings.ts";
import { Action, Actions } from "../../ui/actions.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { TakingsCards } from "../../ui/takings-cards.tsx";
import { NumberField } from "../parts/number-field.tsx";
import { useOrderRead, useStatus, useUnpaidOrders } from "../queries.ts";
import { type Session, useSession } from "../session.ts";

/** The till must still hold all orders of these days. See the window in server/shop.ts. */
const DAY_COUNT = 6;

const SHORT_DAY = { weekday: "short", day: "numeric", month: "short" } as const;

type TillDay = Awaited<ReturnType<typeof readDays>>[number];

/** Returns the recent days, and any other open day that has receipts, newest first. */
const readDays = async ({ db, cashier }: Session) => {
  const state = await readTill(db, cashier);
  const { shop, today, firstDay, firstOpenDay } = state;
  const open = await readReceipts(db.kinds.order, shop, firstOpenDay, state.tradingDay);
  const traded = open.flatMap(({ till, day }) => (till === cashier.till ? day : []));
  const recent = daysUntil(today, DAY_COUNT).filter((day) => day >= firstDay);

  const days = [];
  for (const day of [...new Set([...recent, ...traded])].sort().reverse()) {
    const takings = sumTakings(await readDueReceipts(db, state, cashier.till, day));
    const counted = state.cashUps.find((one) => one.day === day && one.countedCents !== undefined)?.countedCents;
    const status: keyof typeof STATUSES = isClosed(state, day) ? "closed" : day > today ? "future" : "open";
    days.push({ day, title: day === today ? "Today" : formatDay(day, SHORT_DAY), takings, counted, status });
  }
  return days;
};

const STATUSES = {
  open: { label: "To do", state: "waiting" },
  closed: { label: "Cashed up", state: "done" },
  future: { label: "Next day", state: undefined },
};

export const CashUp = () => {
  const days = useOrderRead(readDays);
  return (
    <div className="page">
      <h2>
        Cash up this till
        <small>Cash up after closing. That also closes the earlier days on which this till has sold nothing.</small>
      </h2>
      <ul className="list">
        {days?.map((day) => (
          <Day key={day.day} {...day} />
        ))}
      </ul>
    </div>
  );
};

const Day = ({ day, title, takings, counted, status }: TillDay) => {
  const [isOpen, setIsOpen] = useState(false);
  const close = () => setIsOpen(false);
  const { label, state } = STATUSES[status];
  return (
    <li>
      <button type="button" className="row" onClick={() => setIsOpen(true)}>
        <span className="grow">
          <b>{title}</b>
          <small>{formatCount(takings.count, "receipt")}</small>
        </span>
        <span className="badge" data-state={state}>
          {label}
        </span>
        <b className="amount">{formatMoney(takings.cents)}</b>
      </button>
      {isOpen && (
        <Dialog title={formatDay(day)} onClose={close}>
          <TakingsCards title={formatCount(takings.count, "receipt")} takings={takings} />
          {status === "open" && <CloseDay day={day} takings={takings} onDone={close} />}
          {status === "closed" && counted !== undefined && <p>{formatDifference(counted - expectedCashOf(takings))}</p>}
          {status === "future" && <p>You can cash up this day once it has begun.</p>}
        </Dialog>
      )}
    </li>
  );
};

const CloseDay = ({ day, takings, onDone }: { day: string; takings: Takings; onDone: () => void }) => {
  const { db, shop, cashier } = useSession();
  const unpaid = useUnpaidOrders() ?? [];
  const { rejected } = useStatus();
  const [text, setText] = useState("");
  const [counted, expected] = [parseMoney(text), expectedCashOf(takings)];

  const closeDay = async (): Promise<void> => {
    if (counted === undefined) throw new Error("Enter the counted cash, such as 120.50.");
    await reportRejections(db, cashier);
    await db.transact((tx) => cashUp(tx, cashier, shop, day, counted));
  };

  return (
    <>
      <NumberField inputMode="decimal" value={text} onChange={setText}>
        <b>Counted cash</b>
        <small>Without the float</small>
        <small>Expected: {formatMoney(expected)}</small>
      </NumberField>
      {counted !== undefined && (
        <p role="status" className="badge verdict" data-state={counted === expected ? "done" : "waiting"}>
          {formatDifference(counted - expected)}
        </p>
      )}
      {unpaid.length > 0 && (
        <p className="badge verdict" data-state="waiting">
          The shop has {formatCount(unpaid.length, "unpaid order")} for{" "}
          {formatMoney(sumBy(unpaid, ({ attributes }) => attributes.cents))} under "Sales".
        </p>
      )}
      {rejected.length > 0 && (
        <p className="badge verdict" data-state="waiting">
          {[
            `Review ${formatCount(rejected.length, "notice")} first. The expected cash omits what was not recorded:`,
            ...rejected.map(({ writes }) => `${describeWrites(writes)}.`),
          ].join("\n")}
        </p>
      )}
      <p>Close this day? You cannot reopen it. Later payments and refunds count on the next day.</p>
      <Actions onDone={onDone}>
        <Action work={closeDay}>Close the day</Action>
      </Actions>
    </>
  );
};
