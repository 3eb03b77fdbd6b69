import { TriangleAlert } from "lucide-react";
import type { DayReport, ShopReport } from "../server/report.ts";
import { formatDay, formatMoney } from "../shared/format.ts";
import { sumBy } from "../shared/takings.ts";

const COLOURS = ["#17634c", "#7cc2a5", "#35679b", "#e3b04b", "#8c5a9e", "#d9805f"];

interface ChartProps {
  days: readonly DayReport[];
  selected: string;
  onSelect: (day: string) => void;
}

/** A stacked bar chart of the shops' takings. Each bar is a button that selects its day. */
export const Chart = ({ days, selected, onSelect }: ChartProps) => {
  const top = roundUp(Math.max(1_000, ...days.map(({ shops }) => sumBy(shops, heightOf))));
  return (
    <section aria-label="Takings by day">
      <h3>Takings by day</h3>
      <div className="chart">
        <div className="axis" aria-hidden="true">
          {[top, top / 2, 0].map((cents) => (
            <small key={cents}>{formatMoney(cents)}</small>
          ))}
        </div>
        {days.map((report) => (
          <button
            key={report.day}
            type="button"
            title={describeDay(report)}
            aria-label={describeDay(report)}
            aria-pressed={report.day === selected}
            onClick={() => onSelect(report.day)}
          >
            <span className="bar">
              {report.shops.map((shop, index) => (
                <span key={shop.code} style={{ height: `${(100 * heightOf(shop)) / top}%`, ...colourOf(index) }} />
              ))}
              {!report.isComplete && <TriangleAlert />}
            </span>
            <small>{formatDay(report.day, { day: "numeric" })}</small>
          </button>
        ))}
      </div>
      <ul className="legend">
        {days[0]?.shops.map(({ code, name }, index) => (
          <li key={code}>
            <span style={colourOf(index)} /> {name}
          </li>
        ))}
        {days.some(({ isComplete }) => !isComplete) && (
          <li>
            <TriangleAlert /> Incomplete day
          </li>
        )}
      </ul>
    </section>
  );
};

const colourOf = (index: number) => ({ background: COLOURS[index % COLOURS.length] });

/** A shop that has refunded more than it has sold gets no bar. */
const heightOf = ({ takings }: ShopReport): number => Math.max(0, takings.cents);

/** Rounds up to a number that suits the top of an axis, such as 1,500 or 4,000. */
const roundUp = (value: number): number => {
  const step = 10 ** Math.floor(Math.log10(value)) / 2;
  return Math.ceil(value / step) * step;
};

const describeDay = ({ day, shops, isComplete }: DayReport): string =>
  `${formatDay(day)}: ${formatMoney(sumBy(shops, ({ takings }) => takings.cents))}${isComplete ? "" : ", incomplete"}`;
