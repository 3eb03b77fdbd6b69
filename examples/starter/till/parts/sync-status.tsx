import { type RejectedTransaction, rejectedWrites, type Uuid } from "concordat/client";
import { useLiveQuery } from "concordat/client/react";
import { TriangleAlert, Wifi, WifiOff } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { formatDay, formatTime } from "../../shared/format.ts";
import { reopenOrder } from "../../shared/orders.ts";
import { discardRejection } from "../../shared/rejections.ts";
import { Action, Actions } from "../../ui/actions.tsx";
import { Dialog } from "../../ui/dialog.tsx";
import { describeRejection } from "../describe-rejection.ts";
import { useStatus, useTillState } from "../queries.ts";
import { useSession } from "../session.ts";
import { login } from "../sign-in.ts";
import { Receipt } from "./receipt.tsx";
import { SwitchDatabase } from "./switch-database.tsx";

/** Shows whether the till reaches its shop's node, and how many transactions exist only on this device. */
export const SyncStatus = () => {
  const { hasSyncFailed, isRecovering, unsent } = useStatus();
  const isSilent = useIsSilent(hasSyncFailed || isRecovering ? 0 : unsent);
  const isOffline = hasSyncFailed && !isRecovering;
  const state = isRecovering
    ? "Server recovering"
    : isOffline
      ? "Offline"
      : isSilent
        ? "Server not answering"
        : "Online";
  return (
    <p role="status" className="badge" data-state={hasSyncFailed || unsent > 0 ? "waiting" : "done"}>
      {isOffline || isSilent ? <WifiOff /> : <Wifi />}
      {state} · {unsent === 0 ? "all sent" : `${unsent} unsent`}
    </p>
  );
};

/** A sound node confirms a sale within this time. The client itself waits two minutes for an answer. */
const ANSWER_MS = 10_000;

/** Returns whether the node has confirmed none of the waiting transactions for a while. */
const useIsSilent = (unsent: number): boolean => {
  const [progress, setProgress] = useState({ unsent, count: 0 });
  if (unsent !== progress.unsent) setProgress({ unsent, count: progress.count + (unsent < progress.unsent ? 1 : 0) });
  const [silentAt, setSilentAt] = useState<number>();
  const isWaiting = unsent > 0;
  useEffect(() => {
    if (!isWaiting) return;
    const timer = setTimeout(() => setSilentAt(progress.count), ANSWER_MS);
    return () => clearTimeout(timer);
  }, [isWaiting, progress.count]);
  return silentAt === progress.count;
};

/** Says why the takings of today no longer move. */
export const NextDayNote = () => {
  const state = useTillState();
  if (!state || state.tradingDay <= state.today) return null;
  return <p className="note">This till has cashed up. Its sales now count on {formatDay(state.tradingDay)}.</p>;
};

/** Shows what needs a person. A rejected transaction has vanished from every screen, and is listed only here. */
export const Notices = () => {
  const { isRecovering, problem, rejected } = useStatus();
  const [retried, setRetried] = useState<ReadonlySet<string>>(new Set());
  const needsSignIn = problem && ["unauthorized", "wrong_user"].includes(problem.code);
  return (
    <div className="notices">
      {needsSignIn && (
        <Notice text="This till cannot send its sales. Unless it has been retired, ask a manager to sign it in again.">
          <Actions>
            <Action look="secondary" work={() => login.signIn()}>
              Sign in
            </Action>
          </Actions>
        </Notice>
      )}
      {isRecovering && (
        <Notice text="The shop's computer is recovering its sales from the tills. Keep selling, and switch every till on. If headquarters is unreachable, some sales may be rejected. Keep those notices until headquarters is back." />
      )}
      {problem?.code === "wrong_database" && (
        <Notice text="The shop's computer has another database than before. Keep selling, and tell the owner. This till keeps its sales, and sends them when the database is back.">
          <SwitchDatabase />
        </Notice>
      )}
      {problem && !needsSignIn && !isRecovering && !["offline", "wrong_database"].includes(problem.code) && (
        <Notice text={problem.message} />
      )}
      {rejected.map((transaction) => (
        <Rejection
          key={transaction.id}
          transaction={transaction}
          wasRetried={retried.has(keyOf(transaction))}
          onRetry={() => setRetried(new Set(retried).add(keyOf(transaction)))}
        />
      ))}
    </div>
  );
};

/** Recognizes an item that has come back after a retry, which gives the item a new ID. */
const keyOf = ({ writes: [first] }: RejectedTransaction): string => `${first?.uuid} ${first?.changes.status}`;

interface RejectionProps {
  transaction: RejectedTransaction;
  wasRetried: boolean;
  onRetry: () => void;
}

const Rejection = ({ transaction, wasRetried, onRetry }: RejectionProps) => {
  const { db, cashier } = useSession();
  const [isOpen, setIsOpen] = useState(false);
  const [write] = rejectedWrites(db, "order", transaction);
  const stored = useStoredOrder(write?.uuid);
  const { title, advice, warning, canRetry, reopens, isRecorded, duplicate } = describeRejection(
    transaction,
    stored?.order,
  );
  const retry = async (): Promise<void> => {
    if (reopens && write) await db.transact((tx) => reopenOrder(tx, write.uuid));
    await db.retry(transaction.id);
    onRetry();
  };
  const discard = (handedBack?: string) => () => discardRejection(db, cashier, transaction, handedBack);
  return (
    <Notice text={wasRetried && !isRecorded ? `${title}. Trying again has not helped.` : `${title}.`}>
      <button type="button" className="secondary" onClick={() => setIsOpen(true)}>
        Review
      </button>
      {isOpen && (
        <Dialog title={title} onClose={() => setIsOpen(false)}>
          <small>{formatTime(transaction.madeAt)}</small>
          {stored && <Receipt lines={stored.lines} cents={stored.order.cents} />}
          <p>{advice}</p>
          {warning && <b>{warning}</b>}
          {write && !isRecorded && <small>If you discard a payment or a refund, the owner has to write it off.</small>}
          <Actions>
            {canRetry && <Action work={retry}>{reopens ? "Record the sale" : "Try again"}</Action>}
            {duplicate && <Action work={discard(duplicate)}>Handed back</Action>}
            <Action look="danger" work={discard()}>
              Discard
            </Action>
          </Actions>
        </Dialog>
      )}
    </Notice>
  );
};

/** Follows the order that a rejected payment or refund was for. A rejected sale has left no order behind. */
const useStoredOrder = (uuid: Uuid | undefined) => {
  const { db } = useSession();
  const where = { $meta: { uuid: { in: uuid ? [uuid] : [] } } };
  const follow = () => db.kinds.order.live({ where, include: { "line.order": true } });
  const entry = useLiveQuery(follow, [db, uuid])?.entries[0];
  return entry && { order: entry.attributes, lines: entry.included["line.order"].map((line) => line.attributes) };
};

const Notice = ({ text, children }: { text: string; children?: ReactNode }) => (
  <div className="row">
    <TriangleAlert />
    <p role="alert" className="grow">
      {text}
    </p>
    {children}
  </div>
);
