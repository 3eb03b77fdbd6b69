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

/** Returns whether a write comes from `countStock`. */
export const isCount = ({ kind, changes }: RejectedWrite): boolean => kind === "stock" && changes.isCounted === true;

/** Returns whether the writes are nothing but counts. A repeated count writes its quantity, and then only the key. */
export const areCounts = (writes: readonly RejectedWrite[]): boolean =>
  writes.every((write, at) => {
    const next = writes[at + 1];
    return isCount(write) || (next?.uuid === write.uuid && isCount(next) && !next.changes.quantity);
  });

/**
 * Names a rejected transaction for the cashier and the owner, as in "A sale of €6.00 (2 × Tea)".
 *
 * @param orderCents the amount of the stored order, for a transaction that does not state an amount.
 */
export const describeWrites = (writes: readonly RejectedWrite[], orderCents?: number): string => {
  const ofKind = (kind: string) =>
    writes
      .filter((write) => write.kind === kind)
      .map(({ op, uuid, changes }) => ({ op, uuid, ...v.parse(Changes, changes) }));

  // Transactions that depend on each other are rejected together, such as a payment and its refund.
  const orders = ofKind("order");
  const sales = orders.filter(({ op }) => op === "create");
  const sold = new Set(sales.map(({ uuid }) => uuid));
  const totals = sales.map(({ cents }) => formatMoney(cents)).join(" + ");
  const parts = sales.length > 0 ? [`sale of ${totals} (${formatLines(ofKind("line"))})`] : [];
  for (const { op, uuid, status, method, paidCents, refundedCents } of orders) {
    const cents = paidCents || refundedCents || orderCents;
    const amount = cents ? ` of ${formatMoney(cents)}` : "";
    if (op === "delete" || status === "cancelled") parts.push(`cancellation${amount}`);
    else if (status === "paid" && !sold.has(uuid)) parts.push(`${method} payment${amount}`);
    else if (status === "refunded") parts.push(`refund${amount}`);
  }
  for (const { to } of ofKind("transfer")) parts.push(`transfer to ${to}`);
  if (writes.some(isCount)) parts.push("stock count");
  if (ofKind("cashUp").length > 0) parts.push("cash-up");

  const [first = ofKind("stock").length > 0 ? "change of stock" : "change", ...later] = parts;
  return later.length > 0 ? `A ${first} followed by a ${later.join(" and a ")}` : `A ${first}`;
};
