import { Download, LogOut } from "lucide-react";
import { useState } from "react";
import type { DayReport } from "../server/report.ts";
import { dayOf, isDay } from "../shared/days.ts";
import { formatDay } from "../shared/format.ts";
import { sumBy, type Takings } from "../shared/takings.ts";
import { Action, Actions } from "../ui/actions.tsx";
import { TakingsCards } from "../ui/takings-cards.tsx";
import { downloadLines, login, useReport } from "./api.ts";
import { Arrivals } from "./arrivals.tsx";
import { Chart } from "./chart.tsx";
import { Rejections, Shops } from "./sections.tsx";
import { Stock } from "./stock.tsx";

export const App = () => {
  const [day, setDay] = useState(() => dayOf(new Date(), Intl.DateTimeFormat().resolvedOptions().timeZone));
  const [lastDay, setLastDay] = useState(day);
  const { value: days, problem, reload } = useReport(lastDay);
  const report = days?.find((report) => report.day === day);

  const selectDay = (next: string): void => {
    if (!isDay(next)) return;
    setDay(next);
    if (!days?.some((report) => report.day === next)) setLastDay(next);
  };

  return (
    <div className="owner">
      <header className="row">
        <img src="/icon.svg" alt="" />
        <h1 className="grow">Takings</h1>
        <Actions>
          <Action look="secondary" work={() => login.signOut()}>
            <LogOut /> Sign out
          </Action>
        </Actions>
      </header>
      <main>
        <div className="row toolbar">
          <h2>{formatDay(day)}</h2>
          <input type="date" aria-label="Day" value={day} onChange={(event) => selectDay(event.target.value)} />
          <Actions>
            {problem && (
              <Action look="secondary" work={() => login.signIn()}>
                Sign in again
              </Action>
            )}
            {report && (
              <Action look="secondary" work={() => downloadLines(report)}>
                <Download /> Export CSV
              </Action>
            )}
          </Actions>
        </div>
        {problem && <p role="alert">{problem}</p>}
        {days && report && (
          <>
            <TakingsCards title={report.isComplete ? "All shops" : "All shops, so far"} takings={sumShops(report)} />
            <div className="sections">
              <Arrivals report={report} onChange={reload} />
              <Chart days={days} selected={day} onSelect={selectDay} />
              <Shops report={report} />
              <Rejections days={days} />
              <Stock />
            </div>
          </>
        )}
      </main>
    </div>
  );
};

const sumShops = ({ shops }: DayReport): Omit<Takings, "count"> => {
  const sum = (figure: keyof Takings): number => sumBy(shops, ({ takings }) => takings[figure]);
  const refunds = { cashRefunds: sum("cashRefunds"), cardRefunds: sum("cardRefunds") };
  return { cents: sum("cents"), cash: sum("cash"), card: sum("card"), ...refunds };
};
