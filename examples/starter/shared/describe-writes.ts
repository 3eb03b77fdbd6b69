import type { RejectedWrite } from "concordat/client";
import * as v from "valibot";
import { formatLines, formatMoney } from "./format.ts";

// The writes of a rejected transaction have not passed the schema, so they may contain anything.
const text = v.fallback(v.string(), "");
const number = v.fallback(v.number(), 0);
const Changes = v.object({
  name: text,
  status: text,
  method: text,
  to: text,
  cents: number,
  paidCents: number,
  refundedCents: number,
  quantity: number,
});

/**
 * Names a rejected transaction for the cashier and the owner, as in "A sale of €6.00 (2 × Tea)".
 *
 * @param orderCents the amount of the stored order, for a transaction that does not state an amount.
 */
export const describeWrites = (writes: readonly RejectedWrite[], orderCents?: number): string => {
  const ofKind = (kind: string) =>
    writes.filter((write) => write.kind === kind).map(({ op, changes }) => ({ op, ...v.parse(Changes, changes) }));

  if (ofKind("cashUp").length > 0 && ofKind("line").length === 0) return "A cash-up";

  // Sales that depend on each other are rejected together.
  const orders = ofKind("order");
  const sales = orders.filter(({ op }) => op === "create").map(({ cents }) => formatMoney(cents));
  if (sales.length > 0) return `A sale of ${sales.join(" + ")} (${formatLines(ofKind("line"))})`;
  const [order] = orders;
  const cents = order?.paidCents || order?.refundedCents || orderCents;
  const amount = cents ? ` of ${formatMoney(cents)}` : "";
  if (order?.op === "delete") return `A cancellation${amount}`;
  if (order?.status === "paid") return `A ${order.method} payment${amount}`;
  if (order?.status === "refunded") return `A refund${amount}`;
  const [transfer] = ofKind("transfer");
  if (transfer) return `A transfer to ${transfer.to}`;
  return ofKind("stock").length > 0 ? "A change of stock" : "A change";
};
