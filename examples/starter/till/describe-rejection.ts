import type { RejectedTransaction } from "concordat/client";
import { describeWrites } from "../shared/describe-writes.ts";
import type { Attributes } from "../shared/kinds.ts";
import { RECEIPT_TYPES } from "../shared/receipts.ts";
import { explainRejection } from "../shared/rejections.ts";

const KEEP =
  "If the shop's computer was restored, keep this notice until headquarters is reachable and every till is on.";
const RETRY = "Try again once the cause has been fixed.";
const WARNING = "Do not enter it a second time, because it could then count twice.";

/**
 * Explains a rejected transaction to the cashier, and decides whether to offer a retry. After a restore, the original
 * of a rejected sale can still return. A retry then counts once, but a sale that was entered again counts twice.
 *
 * @param order the first order that the transaction writes, if the till has that order now.
 */
export const describeRejection = (rejected: RejectedTransaction, order?: Attributes<"order">) => {
  const { code, mayHaveBeenApplied, writes } = rejected;
  const subject = describeWrites(writes);
  if (code === "outcome_unknown")
    return {
      title: `${subject} may not have been recorded`,
      advice: `${explainRejection(rejected)} Sending it again could count it twice. Ask headquarters, and enter it again only if it is missing there.`,
      canRetry: false,
    };
  if (order && hasReturned(rejected, order))
    return {
      title: `${subject} was recorded after all`,
      advice: "Nothing is missing. Discard this notice, and do not enter it a second time.",
      canRetry: false,
      isRecorded: true,
    };

  const title = `${subject} ${mayHaveBeenApplied ? "may not have been" : "was not"} recorded`;
  if (code === "version_mismatch" && !writes.some(({ kind }) => kind === "cashUp")) {
    // A restore can lose a payment for a while. The refund's condition holds again once that payment has returned.
    if (
      writes.find(({ kind }) => kind === "order")?.changes.status === "refunded" &&
      order &&
      order.status !== "refunded"
    )
      return {
        title,
        advice: `The shop's computer did not have the order's payment. ${KEEP} ${RETRY}`,
        warning: WARNING,
        canRetry: true,
      };
    // Any other retry would fail in the same way, because it keeps the condition from `expect`.
    return {
      title,
      advice:
        'A till has already dealt with this order. Check its status under "Sales", and that no money has changed hands twice.',
      canRetry: false,
    };
  }
  const mayAwaitData = mayHaveBeenApplied || code === "entry_not_found";
  return {
    title,
    advice: `${explainRejection(rejected)} ${mayAwaitData ? `${KEEP} ` : ""}${RETRY}`,
    warning: WARNING,
    canRetry: true,
  };
};

/** Returns whether a transaction has only paid or refunded this order, and the order has those very receipts. */
const hasReturned = ({ writes }: RejectedTransaction, order: Attributes<"order">): boolean => {
  const ofOrders = writes.filter(({ kind }) => kind === "order");
  const hasOtherWork =
    ofOrders.some(({ uuid }) => uuid !== ofOrders[0]?.uuid) ||
    writes.some(({ kind }) => kind === "cashUp" || kind === "transfer");
  const areStored = ofOrders.flatMap(({ changes }) =>
    RECEIPT_TYPES.filter(({ by }) => changes[by]).map(
      ({ at, by }) => order[by] === changes[by] && order[at]?.getTime() === new Date(changes[at] as Date).getTime(),
    ),
  );
  return !hasOtherWork && areStored.length > 0 && areStored.every(Boolean);
};
