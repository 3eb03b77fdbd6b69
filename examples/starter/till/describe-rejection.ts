import type { RejectedTransaction, RejectedWrite } from "concordat/client";
import { describeWrites } from "../shared/describe-writes.ts";
import type { Attributes } from "../shared/kinds.ts";
import { RECEIPT_TYPES } from "../shared/receipts.ts";
import { explainRejection } from "../shared/rejections.ts";
import { sumBy } from "../shared/takings.ts";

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
  const returned = order ? findReturned(rejected, order) : [];
  if (returned.length > 0 && returned.every(Boolean) && !hasOtherWork(rejected))
    return {
      title: `${subject} was recorded after all`,
      advice: "Nothing is missing. Discard this notice, and do not enter it a second time.",
      canRetry: false,
      isRecorded: true,
    };
  const firstOrderWrite = writes.find(({ kind }) => kind === "order");
  // A saved order's payment or refund keeps its condition, so its retry would fail, and would take the rest along.
  if (returned[0] && (firstOrderWrite?.op !== "create" || code === "version_mismatch" || code === "not_allowed"))
    return {
      title: `${subject} may have been recorded only in part`,
      advice: `The first part was recorded after all, and the till cannot send the rest. ${KEEP} Then discard it. Ask headquarters about the rest, and enter it again only if it is missing there.`,
      warning: "Do not take or pay out any money a second time.",
      canRetry: false,
    };

  const title = `${subject} ${mayHaveBeenApplied ? "may not have been" : "was not"} recorded`;
  if (code === "version_mismatch" && !writes.some(({ kind }) => kind === "cashUp")) {
    // A restore can lose a payment for a while. The refund's condition holds again once that payment has returned.
    if (firstOrderWrite?.changes.status === "refunded" && order && order.status !== "refunded")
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

/** Returns for each payment and refund of the item's first order whether the order has that very receipt now. */
const findReturned = ({ writes }: RejectedTransaction, order: Attributes<"order">): boolean[] => {
  const ofOrders = writes.filter(({ kind }) => kind === "order");
  return ofOrders
    .filter(({ uuid }) => uuid === ofOrders[0]?.uuid)
    .flatMap(({ changes }) =>
      RECEIPT_TYPES.filter(({ by }) => changes[by]).map(
        ({ at, by }) => order[by] === changes[by] && order[at]?.getTime() === new Date(changes[at] as Date).getTime(),
      ),
    );
};

/** Returns whether an item does more than sell or refund one order. */
const hasOtherWork = ({ writes }: RejectedTransaction): boolean => {
  const ofKind = (name: string) => writes.filter(({ kind }) => kind === name);
  const orders = ofKind("order");
  if (orders.some(({ uuid }) => uuid !== orders[0]?.uuid)) return true;
  if (ofKind("cashUp").length + ofKind("transfer").length > 0) return true;
  // The first sale of a product creates its stock entry, and therefore takes later deliveries and waste along.
  if (!ofKind("stock").some(({ op }) => op === "create")) return false;
  const isRefunded = orders.some(({ changes }) => changes.status === "refunded");
  const sold = isRefunded ? 0 : sumBy(ofKind("line"), ({ changes }) => Number(changes.quantity));
  const incrementOf = ({ changes }: RejectedWrite) => (changes.quantity as { increment?: number })?.increment ?? 0;
  return sold + sumBy(ofKind("stock"), incrementOf) !== 0;
};
