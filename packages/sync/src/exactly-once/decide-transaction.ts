import type { Finding } from "./receipts/receipts.js";

/**
 * What a node knows about one transaction of a request. An ordinary sale has an `unknown` receipt, and no flag except
 * `mayWait`.
 */
export interface TransactionFacts {
  /** What the node's receipts say about the transaction's number and nonce. */
  readonly receipt: Finding["kind"];
  /** Whether the client has sent no operations, and only asks for the outcome. */
  readonly isProbe: boolean;
  readonly isMalformed: boolean;
  /** Whether the client says that an earlier request may have applied the transaction. */
  readonly isRetry: boolean;
  /** Whether the client has a token with which a node has confirmed the transaction. */
  readonly isConfirmed: boolean;
  /** Whether a node has asked the client to resend the transaction. */
  readonly isOwed: boolean;
  /** Whether the request may still wait for the rest of a transaction whose receipt has arrived from another node. */
  readonly mayWait: boolean;
  /** Whether the transaction was applied under the ID that its client had before its storage was cleared. */
  readonly hasFormerReceipt: boolean;
  /** Whether the transaction has operations, which an operator has deliberately discarded in a restore. */
  readonly isRolledBack: boolean;
  /** Whether the node may lack earlier transactions of the client. */
  readonly hasGap: boolean;
}

/** What may have happened to a transaction before this request. */
export type Past =
  /** No node has executed the transaction. */
  | "new"
  /** A node may have executed the transaction, but the client has no confirmation. */
  | "unanswered"
  /** A node has executed the transaction. */
  | "accepted";

export type Decision =
  /** Write the operations and the receipt. With `isEmpty`, write only the receipt. */
  | { readonly kind: "apply"; readonly past: Past; readonly isEmpty: boolean }
  /** Write nothing. The receipt is the answer. */
  | { readonly kind: "skip" }
  /** Reject the transaction for this reason. */
  | { readonly kind: "malformed" }
  | { readonly kind: "rolled-back" }
  /** Ask the client to continue under a new ID, because a total under this ID could hide the missing increments. */
  | { readonly kind: "fork" };

/** Decides what a node does with one transaction. The checks of its operations follow, and can still reject it. */
export const decideTransaction = (facts: TransactionFacts): Decision => {
  if (facts.isProbe || !isDue(facts)) return { kind: "skip" };
  const isEmpty = facts.hasFormerReceipt;
  if (facts.isMalformed && !isEmpty) return { kind: "malformed" };
  if (facts.isRolledBack && !isEmpty) return { kind: "rolled-back" };
  const past = findPast(facts);
  return facts.hasGap && past === "new" ? { kind: "fork" } : { kind: "apply", past, isEmpty };
};

/** A malformed transaction cannot be applied here, and must not be rejected after another node has applied it. */
const isDue = ({ isMalformed, mayWait, receipt }: TransactionFacts): boolean =>
  receipt === "unknown" || (receipt === "arriving" && !mayWait && !isMalformed);

const findPast = ({ isConfirmed, isOwed, isRetry, receipt }: TransactionFacts): Past => {
  if (isConfirmed || receipt === "arriving") return "accepted";
  return isRetry || isOwed ? "unanswered" : "new";
};
