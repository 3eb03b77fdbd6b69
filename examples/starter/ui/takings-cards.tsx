import { formatMoney } from "../shared/format.ts";
import type { Takings } from "../shared/takings.ts";

export const TakingsCards = ({ title, takings }: { title: string; takings: Omit<Takings, "count"> }) => {
  const { cents, cash, card, cashRefunds, cardRefunds } = takings;
  const figures = { [title]: cents, Cash: cash, Card: card, "Cash refunds": cashRefunds, "Card refunds": cardRefunds };
  return (
    <dl className="takings">
      {Object.entries(figures).map(([label, amount]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{formatMoney(amount)}</dd>
        </div>
      ))}
    </dl>
  );
};
