import { CircleCheck, TriangleAlert } from "lucide-react";
import type { DayReport, ShopReport, TillReport } from "../server/report.ts";
import { formatCount, formatDay, formatDifference, formatMoney } from "../shared/format.ts";
import { Confirm } from "../ui/confirm.tsx";
import { finishRestore, writeOff } from "./api.ts";
import { describeDay, nameOf } from "./describe-day.ts";

interface Props {
  report: DayReport;
  onChange: () => void;
}

/** Says whether a day is complete. An incomplete day lists what is missing, and a complete day lists its tills. */
export const Arrivals = ({ report, onChange }: Props) => {
  const { shops, isComplete, hold } = report;
  const { text, isInOrder } = describeDay(report);
  return (
    <section className="arrivals" aria-label="Has everything arrived?">
      <h3>Has everything arrived?</h3>
      <p role="status" className="badge verdict" data-state={isInOrder ? "done" : "waiting"}>
        {isInOrder ? <CircleCheck /> : <TriangleAlert />}
        {text}
      </p>
      {hold && <p>Follow "Replace headquarters" in the manual until every shop has returned its data.</p>}
      {hold === "restored" && (
        <Confirm label="Finish the restore" look="secondary" work={finishRestore} onDone={onChange}>
          <p>Is every shop online, including any shop that opened after the backup? Have all their writes arrived?</p>
        </Confirm>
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
        <Confirm label="Write off" look="quiet" work={() => writeOff(day, shop.code, key)} onDone={onChange}>
          <p>
            <b>{nameOf(shop, till)}</b>
            <br />
            {text}
          </p>
          <p>
            The day can then become final without the missing money. A receipt that arrives afterwards is a correction
            on an open day.
          </p>
        </Confirm>
      )}
    </li>
  ));

const describeTill = ({ count, cents, cashDifference }: TillReport): string => {
  const difference = cashDifference ? ` ${formatDifference(cashDifference)}` : "";
  return `${formatCount(count, "receipt")} for ${formatMoney(cents)}.${difference}`;
};
