import { CircleCheck, TriangleAlert } from "lucide-react";
import { type ReactNode, useState } from "react";
import type { DayReport, ShopReport, TillReport } from "../server/report.ts";
import { formatCount, formatDay, formatDifference, formatMoney } from "../shared/format.ts";
import { Action, Actions } from "../ui/actions.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { finishRestore, writeOff } from "./api.ts";

interface Props {
  report: DayReport;
  onChange: () => void;
}

/** Says whether a day is complete. An incomplete day lists what is missing, and a complete day lists its tills. */
export const Arrivals = ({ report, onChange }: Props) => {
  const { shops, isComplete, hold } = report;
  return (
    <section className="arrivals" aria-label="Has everything arrived?">
      <h3>Has everything arrived?</h3>
      <p role="status" className="badge verdict" data-state={isComplete ? "done" : "waiting"}>
        {isComplete ? <CircleCheck /> : <TriangleAlert />}
        {describeDay(report)}
      </p>
      {hold && <p>Follow "Replace headquarters" in the manual until every shop has returned its data.</p>}
      {hold === "restored" && (
        <Decision label="Finish the restore" look="secondary" work={finishRestore} onDone={onChange}>
          <p>Is every shop online, including any shop that opened after the backup? Have all their writes arrived?</p>
        </Decision>
      )}
      <ul className="items">
        {!hold && shops.map((shop) => <Problems key={shop.code} shop={shop} report={report} onChange={onChange} />)}
        {shops.flatMap((shop) =>
          shop.corrections.map(({ receipt, till, takenOn, cents }) => (
            <li key={receipt}>
              <b>{nameOf(shop, till)}</b>
              <small>
                A correction of {formatMoney(cents)}. The receipt arrived after {formatDay(takenOn)} was complete.
              </small>
            </li>
          )),
        )}
        {isComplete &&
          shops.flatMap((shop) =>
            shop.tills.map((till) => (
              <li key={till.code}>
                <b>{nameOf(shop, till.code)}</b>
                <small>{describeTill(till)}</small>
              </li>
            )),
          )}
      </ul>
    </section>
  );
};

const Problems = ({ shop, report: { day }, onChange }: Props & { shop: ShopReport }) =>
  shop.problems.map(({ key, till, text, remedy, writeOff: decision }) => (
    <li key={key ?? text}>
      <b>{nameOf(shop, till)}</b>
      <p>{text}</p>
      {decision ? (
        <p className="badge" data-state="waiting">
          Written off by {decision.by} on {formatDay(decision.on)}
        </p>
      ) : (
        <small>{remedy}</small>
      )}
      {key && !decision && (
        <Decision label="Write off" look="quiet" work={() => writeOff(day, shop.code, key)} onDone={onChange}>
          <p>
            <b>{nameOf(shop, till)}</b>
            <br />
            {text}
          </p>
          <p>
            The day can then become final without the missing money. A receipt that arrives afterwards is a correction
            on an open day.
          </p>
        </Decision>
      )}
    </li>
  ));

interface DecisionProps {
  label: string;
  look: "secondary" | "quiet";
  work: () => Promise<unknown>;
  onDone: () => void;
  children: ReactNode;
}

/** A button that asks before it records a decision. */
const Decision = ({ label, look, work, onDone, children }: DecisionProps) => {
  const [isOpen, setIsOpen] = useState(false);
  return (
    <>
      <button type="button" className={look} onClick={() => setIsOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog title={`${label}?`} onClose={() => setIsOpen(false)}>
          {children}
          <p>You cannot undo this decision.</p>
          <Actions onDone={onDone}>
            <Action look="danger" work={() => work().then(() => setIsOpen(false))}>
              Confirm
            </Action>
          </Actions>
        </Dialog>
      )}
    </>
  );
};

const describeDay = ({ shops, isComplete, hold }: DayReport): string => {
  if (hold === "restored") return "Unknown. Headquarters was restored from a backup.";
  if (hold) return "Unknown. Some writes of the shops are waiting for approval.";
  const tills = shops.flatMap((shop) => shop.tills);
  const problems = shops.flatMap((shop) => shop.problems);
  if (isComplete && problems.length > 0) return `Final, with ${formatCount(problems.length, "write-off")}.`;
  if (isComplete)
    return tills.length > 0 ? "Yes. Every till's cash-up matches." : "No till was in service on this day.";
  const open = problems.filter((problem) => !problem.writeOff);
  const waiting = tills.filter(({ code }) => open.some(({ till }) => till === code));
  if (waiting.length > 0) return `Not yet. Waiting for ${waiting.length} of ${formatCount(tills.length, "till")}.`;
  return open.length > 0 ? "Not yet." : "Not yet. The day is still open in another shop, or has not ended.";
};

const describeTill = ({ count, cents, cashDifference }: TillReport): string => {
  const difference = cashDifference ? ` ${formatDifference(cashDifference)}` : "";
  return `${formatCount(count, "receipt")} for ${formatMoney(cents)}.${difference}`;
};

const nameOf = ({ name, tills }: ShopReport, till: string | undefined): string =>
  till ? `${name} · ${tills.find(({ code }) => code === till)?.name ?? till}` : name;
