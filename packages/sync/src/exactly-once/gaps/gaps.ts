import { describeGap, internalsOf, keepsReceiptsAfter } from "@concordat/replica/internal";
import type { ClientToken, TokenContent } from "../../request/client-token.js";
import type { ReceivedRequest } from "../../request/received-request.js";
import type { Receipts } from "../receipts/receipts.js";
import { neededPartOf } from "../tokens/needed-rows.js";
import { coversToken, type WaitContext } from "../tokens/replication-waits.js";
import { isForOtherId } from "../tokens/token-marks.js";

/** The maximum number of receipts to read each time the write lock is held. */
const RECEIPTS_AT_ONCE = 200;

/**
 * How far back, in transactions, a node searches for the last transaction that it received from a client. If the node
 * finds none, the client resends all of its retained transactions.
 */
const LOOK_BACK_MAX = 10_000;

/** A gap that depends on more servers ends only with an acknowledgement, which keeps the stored finding small. */
const AWAITED_MAX = 64;

export interface GapContext extends WaitContext {
  readonly onWarning: (message: string) => void;
}

/**
 * Finds out what a node lacks if it is behind a client. The client resends the transactions that it still keeps. Any
 * other missing writes are a gap, which only an operator can fill.
 */
export class Gaps {
  constructor(
    private readonly context: GapContext,
    private readonly request: ReceivedRequest,
    private readonly receipts: Receipts,
  ) {}

  /** Returns the last number from `first` to `last` whose transaction this node has, or else `first` minus one. */
  async findLastCovered(first: number, last: number): Promise<number> {
    const oldest = Math.max(first, last - LOOK_BACK_MAX);
    for (let from = last; from >= oldest; from -= RECEIPTS_AT_ONCE) {
      const { result } = await this.context.replica.transact(async (transaction) => {
        for (let number = from; number >= oldest && number > from - RECEIPTS_AT_ONCE; number -= 1)
          if (await this.receipts.findCovered(transaction, number)) return number;
        return undefined;
      });
      if (result !== undefined) return result;
    }
    return first - 1;
  }

  /** Returns whether this node can prove that it has all of the client's transactions up to `last`. */
  async hasAllUpTo(last: number): Promise<boolean> {
    const { floor, floorToken, writes } = this.request;
    // Tokens still prove that after the receipts have been purged.
    for (const token of [last < floor ? floorToken : undefined, writes[0]?.token])
      if (token !== undefined && (await coversToken(this.context, token, 0))) return true;
    return (await this.context.replica.transact((one) => this.receipts.hasAllUpTo(one, last))).result;
  }

  /**
   * Returns the number of a transaction that this node has, and after which it has purged no receipt. If a later
   * receipt is missing, so is its transaction. Without such a number, a missing receipt proves nothing. The client may
   * also have changed its ID, or may come from the cluster whose export this cluster has imported.
   */
  async findUnpurgedStart(): Promise<number | undefined> {
    const { last } = this.request;
    const { result } = await this.context.replica.transact(async (transaction) => {
      const latest = await this.receipts.findLatest(transaction, Math.max(last - RECEIPTS_AT_ONCE, 1), last);
      return latest && (await keepsReceiptsAfter(transaction, latest.changeId)) ? latest.number : undefined;
    });
    return result;
  }

  /**
   * Reports the transactions after the number `known` that this node lacks, and that the client no longer keeps.
   *
   * @param token a token that covers those transactions. Without one, the finding cannot end automatically.
   */
  async reportTransactions(known: number, token: ClientToken | undefined): Promise<void> {
    const { floor, floorToken, forgottenTokens } = this.request;
    // Transactions that a former ID has confirmed have no receipts under their present numbers. The fork token stands
    // for them, so `reportUnnumbered` reports their loss.
    if (floorToken && forgottenTokens.length > 0 && isForOtherId(floorToken, this.receipts.by))
      return this.reportUnnumbered();
    const first = (await this.findLastCovered(known + 1, floor - 1)) + 1;
    if (first < floor) await this.#report(first, floor - 1, token ? [token] : []);
  }

  /** Reports forgotten writes that have no number, which are uploads and the transactions of a former client ID. */
  async reportUnnumbered(): Promise<void> {
    const missing: TokenContent[] = [];
    for (const token of this.request.forgottenTokens.map((one) => neededPartOf(one, "fork")))
      if (!(await coversToken(this.context, token, 0))) missing.push(token);
    if (missing.length > 0) await this.#report(0, 0, missing);
  }

  async #report(first: number, last: number, tokens: readonly TokenContent[]): Promise<void> {
    const { onWarning, replica } = this.context;
    const gap = { user: this.request.user, device: this.receipts.by, first, last };
    const rows = tokens.flatMap((token) => token.rows);
    const canEnd = rows.length > 0 && rows.length <= AWAITED_MAX;
    const awaited = canEnd ? rows.map(({ seen, server }) => ({ server, ts: seen })) : undefined;
    const isNew = await internalsOf(replica).lossReports.observeGap({ gap, awaited });
    if (isNew)
      onWarning(
        `createSync: ${describeGap(gap)} If no other node has the other writes, enter them again from your records.`,
      );
  }
}
