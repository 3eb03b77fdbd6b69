import type { RejectedTransaction, RejectedWrite } from "concordat/client";
import { areCounts, describeWrites, isCount } from "../shared/describe-writes.ts";
import { formatMoney } from "../shared/format.ts";
import type { Attributes } from "../shared/kinds.ts";
import { isUnpaid } from "../shared/orders.ts";
import { RECEIPT_TYPES, receiptIdOf } from "../shared/receipts.ts";
import { explainRejection, isRivalCount } from "../shared/rejections.ts";
import { sumBy } from "../shared/takings.ts";

const KEEP =
  "If the shop's computer was restored, keep this notice until headquarters is reachable and every till is on.";
const RETRY = "Try again once the cause has been fixed.";
const WARNING = "Do not enter it a second time, because it could then count twice.";

export interface Advice {
  readonly title: string;
  readonly advice: string;
  readonly warning?: string;
  readonly canRetry: boolean;
  /** Whether the order has to be opened again before the retry, because it was cancelled. */
  readonly reopens?: boolean;
  readonly isRecorded?: boolean;
  /** The ID of the receipt, if the order already had such a payment or refund. Its money has to be handed back. */
  readonly duplicate?: string;
}

/**
 * Explains a rejected transaction to the cashier, and decides whether to offer a retry. After a restore, the original
 * of a rejected sale can still return. A retry then counts once, but a sale that was entered again counts twice.
 *
 * @param order the first order that the transaction writes, if the till has that order now.
 */
export const describeRejection = (rejected: RejectedTransaction, order?: Attributes<"order">): Advice => {
  const described = adviseOn(rejected, order);
  // A count is rejected together with an earlier change of its stock, and a discarded item takes the count along.
  const losesCount = !described.canRetry && rejected.writes.some(isCount) && !isRivalCount(rejected);
  return losesCount ? { ...described, advice: `${described.advice} Then count the stock again.` } : described;
};

const adviseOn = (rejected: RejectedTransaction, order?: Attributes<"order">): Advice => {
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
  if (isRivalCount(rejected)) {
    if (areCounts(writes))
      return {
        title,
        advice: `${explainRejection(rejected)} Discard this notice. If the quantity under "Stock" is wrong, count again.`,
        canRetry: false,
      };
  } else if (code === "version_mismatch" && !writes.some(({ kind }) => kind === "cashUp"))
    return { title, ...adviseOnChangedOrder(rejected, order) };
  const mayAwaitData = mayHaveBeenApplied || code === "entry_not_found";
  return {
    title,
    advice: `${explainRejection(rejected)} ${mayAwaitData ? `${KEEP} ` : ""}${RETRY}`,
    warning: WARNING,
    canRetry: true,
  };
};

/** Advises on an order whose status was not the expected one. A retry keeps that condition from `expect`. */
const adviseOnChangedOrder = ({ writes }: RejectedTransaction, order?: Attributes<"order">): Omit<Advice, "title"> => {
  const ofOrders = writes.filter(({ kind }) => kind === "order");
  const changeTo = (status: string) => ofOrders.find(({ changes }) => changes.status === status)?.changes;
  const [payment, refund] = [changeTo("paid"), changeTo("refunded")];
  const retry = { warning: WARNING, canRetry: true };
  if (order && payment && order.status === "cancelled")
    return {
      advice:
        "Another till had cancelled this order. If the customer has paid and has the goods, record the sale. Otherwise, hand the money back, discard this notice, and tell the owner.",
      reopens: true,
      ...retry,
    };
  if (order && payment && order.status === "open") return { advice: "The order is open again. Try again.", ...retry };
  // A restore can lose a payment for a while. The refund's condition holds again once that payment has returned.
  if (order && !payment && refund && order.status !== "refunded")
    return { advice: `The shop's computer did not have the order's payment. ${KEEP} ${RETRY}`, ...retry };

  const [first] = ofOrders;
  if (!order || !first || isUnpaid(order) || !payment === !refund)
    return {
      advice: 'A till has already dealt with this order. Check its status under "Sales", and discard this notice.',
      canRetry: false,
    };
  const amount = formatMoney(order.cents);
  if (refund)
    return {
      advice: `This order had already been refunded, so the customer has got ${amount} twice. Ask for it back, and tap "Handed back". If the customer has left, discard this notice.`,
      duplicate: receiptIdOf("refund", first.uuid),
      canRetry: false,
    };
  const how = payment?.method === "card" ? "on the card terminal" : "in cash";
  return {
    advice: `This order had already been paid, so the customer has paid twice. Hand ${amount} back ${how}, and tap "Handed back". If the customer has left, discard this notice.`,
    duplicate: receiptIdOf("sale", first.uuid),
    warning: 'Do not refund the order under "Sales", because that would undo the payment that counts.',
    canRetry: false,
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
