import { useLiveQuery } from "concordat/client/react";
import { useState } from "react";
import { daysUntil } from "../../shared/days.ts";
import { formatCount, formatDay, formatMoney } from "../../shared/format.ts";
import { cashUp, compareCashUp } from "../../shared/takings.ts";
import { Action, Actions } from "../../ui/actions.tsx";
import { TakingsCards } from "../../ui/takings-cards.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { useTakings, useToday } from "../queries.ts";
import { useSession } from "../session.ts";

/** The till must still hold all orders of these days. See the window in server/shop.ts. */
const DAY_COUNT = 6;

const LABELS = { missing: "To do", differs: "Do again", matches: "Cashed up" };

export const CashUp = () => {
  const { till } = useSession();
  const today = useToday();
  const days = daysUntil(today, DAY_COUNT).reverse();
  return (
    <div className="page">
      <h2>
        Cash up this till
        <small>Confirm each day after closing, even if this till has sold nothing.</small>
      </h2>
      <ul className="list">
        {days.map((day) => (
          <Day
            key={day}
            day={day}
            title={day === today ? "Today" : formatDay(day, { weekday: "long" })}
            isDue={day >= till.firstDay}
          />
        ))}
      </ul>
    </div>
  );
};

const Day = ({ day, title, isDue }: { day: string; title: string; isDue: boolean }) => {
  const { db, shop, cashier } = useSession();
  const { till } = cashier;
  const [isOpen, setIsOpen] = useState(false);
  const close = () => setIsOpen(false);
  const takings = useTakings(day, till);
  const follow = () => db.kinds.cashUp.live({ where: { till, day }, orderBy: "madeAt" });
  const cashUps = useLiveQuery(follow, [db, till, day])?.entries;
  if (!takings || !cashUps || (!isDue && takings.count === 0)) return null;
  const state = compareCashUp(cashUps.at(-1)?.attributes, takings);

  return (
    <li>
      <button type="button" className="row" onClick={() => setIsOpen(true)}>
        <span className="grow">
          <b>{title}</b>
          <small>{formatCount(takings.count, "receipt")}</small>
        </span>
        <span className="badge" data-state={state === "matches" ? "done" : "waiting"}>
          {LABELS[state]}
        </span>
        <b className="amount">{formatMoney(takings.cents)}</b>
      </button>
      {isOpen && (
        <Dialog title={formatDay(day)} onClose={close}>
          <TakingsCards title={formatCount(takings.count, "receipt")} takings={takings} />
          {state === "differs" && <p>These figures have changed since the last cash-up.</p>}
          {state !== "matches" && (
            <Actions onDone={close}>
              <Action work={() => db.transact((tx) => cashUp(tx, cashier, shop, day))}>Confirm cash-up</Action>
            </Actions>
          )}
        </Dialog>
      )}
    </li>
  );
};
