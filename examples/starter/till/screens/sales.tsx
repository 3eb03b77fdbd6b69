import type { KindWhere } from "concordat/client";
import { useLiveQuery } from "concordat/client/react";
import { useEffect, useState } from "react";
import type { Entry, Kinds } from "../../shared/kinds.ts";
import { cancelOrder, type Line, payOrder, refundOrder } from "../../shared/orders.ts";
import { netTakings, ordersSince } from "../../shared/takings.ts";
import { formatLines, formatMoney, formatTime } from "../format.ts";
import { Action, Actions } from "../parts/actions.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { PaymentActions, Receipt } from "../parts/receipt.tsx";
import { useSession } from "../session.ts";

const PAGE_SIZE = 30;

const STATUSES = {
  open: { label: "Unpaid", state: "waiting" },
  paid: { label: "Paid", state: "done" },
  refunded: { label: "Refunded", state: "undone" },
};

export const Sales = () => {
  const { db } = useSession();
  const [limit, setLimit] = useState(PAGE_SIZE);
  const follow = () =>
    db.kinds.order.live({ orderBy: "changedAt", reverse: true, limit, include: { "line.order": true } });
  const orders = useLiveQuery(follow, [db, limit], { keepPrevious: true });

  return (
    <div className="page">
      <Takings />
      <h2>Recent orders</h2>
      <ul className="list">
        {orders?.entries.map((order) => (
          <Order key={order.uuid} order={order} lines={order.included["line.order"].map((line) => line.attributes)} />
        ))}
      </ul>
      {orders?.entries.length === 0 && <p className="empty">Nothing has been sold in the last seven days.</p>}
      {orders?.next && (
        <button type="button" className="secondary" onClick={() => setLimit(limit + PAGE_SIZE)}>
          Show more
        </button>
      )}
    </div>
  );
};

/** Shows today's payments minus today's refunds, for all tills in the shop. */
const Takings = () => {
  const today = ordersSince(useMidnight());
  const cash = useCents(today.cash);
  const card = useCents(today.card);
  const refunds = useCents(today.refunds);
  const figures = { "Today's takings": netTakings({ cash, card, refunds }), Cash: cash, Card: card, Refunds: refunds };

  return (
    <dl className="takings">
      {Object.entries(figures).map(([label, cents]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{formatMoney(cents)}</dd>
        </div>
      ))}
    </dl>
  );
};

const Order = ({ order: { uuid, attributes }, lines }: { order: Entry<"order">; lines: readonly Line[] }) => {
  const { db } = useSession();
  const [isOpen, setIsOpen] = useState(false);
  const close = () => setIsOpen(false);
  const { status, cents, changedAt, cashier, method } = attributes;
  const { label, state } = STATUSES[status];
  const details = [formatTime(changedAt), cashier, method].filter(Boolean).join(" · ");

  return (
    <li>
      <button type="button" className="row" onClick={() => setIsOpen(true)}>
        <span className="grow">
          <b>{formatLines(lines)}</b>
          <small>{details}</small>
        </span>
        <span className="badge" data-state={state}>
          {label}
        </span>
        <b className="amount">{formatMoney(cents)}</b>
      </button>
      {isOpen && (
        <Dialog title={`${label} order`} onClose={close}>
          <small>{details}</small>
          <Receipt lines={lines} cents={cents} />
          {status === "open" && (
            <Actions onDone={close}>
              <PaymentActions pay={(method) => db.transact((tx) => payOrder(tx, uuid, method))} />
              <Action look="danger" work={() => db.transact((tx) => cancelOrder(tx, uuid))}>
                Cancel order
              </Action>
            </Actions>
          )}
          {status === "paid" && (
            <Actions onDone={close}>
              <Action look="danger" work={() => db.transact((tx) => refundOrder(tx, uuid))}>
                Refund {formatMoney(cents)}
              </Action>
            </Actions>
          )}
        </Dialog>
      )}
    </li>
  );
};

/** Returns the total amount of the matching orders. */
const useCents = (where: KindWhere<Kinds["order"]>): number => {
  const { db } = useSession();
  const totals = useLiveQuery(() => db.kinds.order.liveTotals({ of: "cents", where }), [db, JSON.stringify(where)]);
  return totals?.[0]?.sum ?? 0;
};

/** Returns the start of the current day, even if the screen stays open overnight. */
const useMidnight = (): Date => {
  const [now, setNow] = useState(() => new Date());
  useEffect(() => {
    const timer = setInterval(() => setNow(new Date()), 60_000);
    return () => clearInterval(timer);
  }, []);
  return new Date(now.getFullYear(), now.getMonth(), now.getDate());
};
