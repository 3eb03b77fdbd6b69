import type { Operation } from "@concordat/client/protocol";
import { type ReceivedRequest, type ReceivedWrite, unpackWrite } from "../../request/received-request.js";
import type { UserRights } from "../../request/user-rights.js";
import type { PushOutcome } from "../push-outcome.js";
import { claimOf } from "../receipts/change-token.js";
import { readConfirmed } from "../resends/order-marks.js";
import { needsOrder } from "../resends/resend-plan.js";
import { LAST_TURN } from "./resend-turns.js";
import type { TurnTaker } from "./turn-taker.js";

/** Whether a transaction may be applied now. */
export type Turn =
  /** No connected client has an earlier write to resend. */
  | "due"
  /** The transaction is a sale or is new. It may go ahead of earlier writes, but must wait for them if it fails. */
  | "optional"
  /** The transaction could make earlier writes fail, and must wait for them. */
  | "required";

/** Decides when the transactions of one request have their turn, and tells the other clients what comes next. */
export class TransactionTurns {
  constructor(
    readonly taker: TurnTaker,
    private readonly request: ReceivedRequest,
  ) {}

  /** Whether all other clients have finished their resends. */
  get isUncontested(): boolean {
    return this.taker.hasTurn(LAST_TURN);
  }

  /**
   * Whether a request that has confirmed nothing gets a response instead of an error. Every client then asks
   * again at once. A client that has reported an upload needs the response before it can send its next upload.
   */
  get answersWithoutProgress(): boolean {
    return this.request.reportsUpload || this.taker.expectsTurnSoon;
  }

  /**
   * Announces the client's next resends, once the node has accepted the request's position.
   *
   * @param asksForUploads whether the response will make the client resend its kept uploads.
   */
  begin(owed: number, asksForUploads: boolean): void {
    const { hasUploads, last, nextUpload } = this.request;
    this.taker.announceUpload(nextUpload ? readConfirmed(nextUpload).first.micros : LAST_TURN, nextUpload);
    // A client with only new work must give up the first place, or it would block the resends that this work awaits.
    if (!(asksForUploads && hasUploads)) this.#announceNext(last, owed);
  }

  turnOf(write: ReceivedWrite, rights: UserRights): Turn {
    if (write.operations === undefined || this.taker.hasTurn(firstMicrosOf(write))) return "due";
    const mustWait = write.isRetry && unpackWrite(write).operations.some((one) => mayDisturb(one, rights));
    return mustWait ? "required" : "optional";
  }

  /** Waits briefly for a transaction's turn, and returns whether it has come. */
  wait(write: ReceivedWrite): Promise<boolean> {
    return this.taker.awaitTurn(firstMicrosOf(write));
  }

  /** Records that the node has the transactions up to `last`. */
  advance(last: number, owed: number): void {
    this.taker.observeProgress();
    if (this.taker.isInLine) this.#announceNext(last, owed);
  }

  /**
   * @param owed the last transaction that a node has asked the client to resend.
   * @param asksForUploads whether the response makes the client resend its kept uploads.
   */
  end({ fork, last, rejected }: PushOutcome, owed: number, asksForUploads: boolean): void {
    if (fork) {
      // The client continues under a new ID, and has resent all transactions that it keeps.
      this.taker.leave();
    } else if (last < this.request.last || (asksForUploads && this.request.hasUploads)) {
      // Only the client's next request will show what it resends first.
      if (asksForUploads) this.taker.connect();
    } else {
      if (this.request.reportsUpload) this.taker.observeProgress();
      this.#announceNext(rejected ? last + 1 : last, owed);
    }
  }

  /** Announces the first resend after the number `last`, or that none is left. */
  #announceNext(last: number, owed: number): void {
    const next = this.request.writes.find(({ number, token }) => number > last && token);
    if (next) this.taker.announceTransaction(firstMicrosOf(next), next.token);
    else if (last >= owed) this.taker.announceTransaction(LAST_TURN);
  }
}

const firstMicrosOf = (write: ReceivedWrite): number => claimOf(write)?.first.micros ?? LAST_TURN;

/** Returns whether an operation could make an earlier write fail. A creation can take a unique value from it. */
const mayDisturb = (operation: Operation, rights: UserRights): boolean => {
  const isUnique = (stored: string): boolean => {
    const { unique, uniqueWith } = rights.kindNamed(operation.kind)?.byStored.get(stored)?.rules ?? {};
    return Boolean(unique || uniqueWith);
  };
  return needsOrder(operation) || (operation.op === "create" && Object.keys(operation.changes).some(isUnique));
};
