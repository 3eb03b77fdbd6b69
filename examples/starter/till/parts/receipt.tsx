import { Banknote, CreditCard } from "lucide-react";
import { formatMoney } from "../../shared/format.ts";
import { type Line, lineTotalOf, type PaymentMethod } from "../../shared/orders.ts";
import { Action } from "../../ui/actions.tsx";

export const Receipt = ({ lines, cents }: { lines: readonly Line[]; cents: number }) => (
  <table className="receipt">
    <tbody>
      {lines.map((line) => (
        <tr key={line.product}>
          <th scope="row">
            {line.quantity} × {line.name}
          </th>
          <td>{formatMoney(lineTotalOf(line))}</td>
        </tr>
      ))}
    </tbody>
    <tfoot>
      <tr>
        <th scope="row">Total</th>
        <td>{formatMoney(cents)}</td>
      </tr>
    </tfoot>
  </table>
);

export const PaymentActions = ({ pay }: { pay: (method: PaymentMethod) => Promise<unknown> }) => (
  <>
    <Action work={() => pay("cash")}>
      <Banknote /> Cash
    </Action>
    <Action work={() => pay("card")}>
      <CreditCard /> Card
    </Action>
  </>
);
