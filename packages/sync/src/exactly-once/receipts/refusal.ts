import { hash } from "node:crypto";
import { packOperations, type ReceivedWrite } from "../../request/received-request.js";
import type { PushOutcome } from "../push-outcome.js";

export type Verdict = Omit<PushOutcome, "last">;

/**
 * A transaction that the node has rejected, or has told its client to send under a new ID. A refusal writes no receipt,
 * so the node stores it. A delayed or duplicated request could otherwise apply the transaction after all.
 *
 * The latest refusal of each client is enough, because all of the client's earlier transactions have receipts.
 */
export interface Refusal {
  readonly number: number;
  readonly digest: string;
  readonly verdict: Verdict;
}

/** Thrown to roll back a transaction of a request that contains a refused transaction. */
export class AlreadyRefused extends Error {
  override readonly name = "AlreadyRefused";

  constructor(readonly verdict: Verdict) {
    super("The request contains a transaction that this node has refused.");
  }
}

export const refusalOf = (write: ReceivedWrite, verdict: Verdict): Refusal => ({
  number: write.number,
  digest: digestOf(write),
  verdict,
});

/** Returns whether a refusal concerns a write. A client that repeats a transaction has not followed a fork. */
export const concerns = ({ digest, number, verdict }: Refusal, write: ReceivedWrite): boolean =>
  write.number === number && !(verdict.fork && write.isRetry) && digestOf(write) === digest;

const EMPTY_LENGTH = packOperations([]).length;

/** Returns whether a write is the placeholder of a transaction that its client believes no node has applied. */
export const deniesExecution = (write: ReceivedWrite): boolean =>
  write.operations?.length === EMPTY_LENGTH &&
  !(write.isRetry || write.mayHaveCounted || write.token || write.former || write.confirmedAs || write.malformed);

/** A placeholder, a correction, and a resend that another node has confirmed all differ from the refused write. */
const digestOf = ({ malformed, nonce, operations, token }: ReceivedWrite): string =>
  hash("sha256", JSON.stringify([nonce, !malformed, !token, hash("sha256", operations ?? "")]), "base64");
