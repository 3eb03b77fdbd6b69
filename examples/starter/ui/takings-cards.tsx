import { formatMoney } from "../shared/format.ts";
import type { Takings } from "../shared/takings.ts";

export const TakingsCards = ({ title, takings }: { title: string; takings: Omit<Takings, "count"> }) => {
  const figures = { [title]: takings.cents, Cash: takings.cash, Card: takings.card, Refunds: takings.refunds };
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
