import { type Client, type RejectedTransaction, rejectedWrites } from "concordat/client";
import type { Kinds } from "../shared/kinds.ts";
import { formatLines, formatMoney } from "./format.ts";

/** Explains a rejected transaction to the cashier, and decides whether it is safe to send again. */
export const describeRejection = (db: Client<Kinds>, rejected: RejectedTransaction) => {
  const subject = describeWrites(db, rejected);
  if (rejected.mayHaveBeenApplied || rejected.code === "outcome_unknown")
    return {
      title: `${subject} may not have been recorded`,
      advice:
        "Sending it again could count it twice. Ask headquarters, and enter it again only if it is missing there.",
      canRetry: false,
    };
  const title = `${subject} was not recorded`;
  // A retry keeps the condition from `expect`, and would fail in the same way.
  if (rejected.code === "version_mismatch")
    return {
      title,
      advice: "Another till has already dealt with this order. Check that no money has changed hands twice.",
      canRetry: false,
    };
  return { title, advice: `${rejected.message} Try again once the cause has been fixed.`, canRetry: true };
};

const describeWrites = (db: Client<Kinds>, rejected: RejectedTransaction): string => {
  const orders = rejectedWrites(db, "order", rejected);
  const [transfer] = rejectedWrites(db, "transfer", rejected);
  const lines = rejectedWrites(db, "line", rejected).map((line) => line.changes);
  // Sales that depend on each other are rejected together.
  const sales = orders.filter(({ op }) => op === "create").map(({ changes }) => formatMoney(changes.cents ?? 0));
  if (sales.length > 0) return `A sale of ${sales.join(" + ")} (${formatLines(lines)})`;
  const [order] = orders;
  if (order?.op === "delete") return "A cancellation";
  if (order?.changes.status === "paid") return `A ${order.changes.method} payment`;
  if (order?.changes.status === "refunded") return "A refund";
  return transfer ? `A transfer to ${transfer.changes.to}` : "A change";
};
