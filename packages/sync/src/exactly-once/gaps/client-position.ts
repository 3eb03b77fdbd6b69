import { PROTOCOL_LIMITS } from "@concordat/client/protocol";
import { type Clock, isWriterOf } from "@concordat/replica";
import type { TokenRow } from "@concordat/replica/internal";
import { decodeToken, kindsInForce } from "@concordat/replica/sync";
import { type ClientToken, encodeContent } from "../../request/client-token.js";
import type { ReceivedRequest } from "../../request/received-request.js";
import type { PushOutcome } from "../push-outcome.js";
import type { Receipts } from "../receipts/receipts.js";
import { RejectedIncrements } from "../rejections/rejected-increments.js";
import { isRejectionMark } from "../rejections/rejection-marks.js";
import { issuerMarkOf, newestRowOf, readUnanswered, withUnanswered } from "../resends/order-marks.js";
import { domainMarkOf, isDomainMark, isForeign } from "../tokens/domain-mark.js";
import { isNeededMark, neededPartOf, withNeededRows } from "../tokens/needed-rows.js";
import { coversToken } from "../tokens/replication-waits.js";
import {
  hasMark,
  markOf,
  type Progress,
  readProgress,
  readTimeMark,
  timeMarkOf,
  withProgress,
} from "../tokens/token-marks.js";
import type { ResendWaits } from "../turns/resend-waits.js";
import type { ClientWarnings } from "./client-warnings.js";
import { type GapContext, Gaps } from "./gaps.js";

/** How long a node waits for replication before it lets the client try another node. */
const FIRST_WAIT_MS = 1_000;

/** A client whose last response is more recent than this has a current list of its expired writes. */
const SILENCE_MICROS_MAX = 3_600_000_000;

/** How a node stands in relation to the client of a request. */
export interface Standing {
  readonly state: State;
  /** The client must continue after this transaction. A number below the request's `last` asks for a resend. */
  readonly last: number;
}

type State =
  /** The node has all writes that the client's token stands for. */
  | "current"
  /** The node lacks some of those writes. It does nothing, because the next request may reach a node that has them. */
  | "passing"
  /** The node has waited for those writes in vain. The client can resend all of its transactions among them. */
  | "behind"
  /** The node has just found that it may lack transactions which the client can no longer resend. */
  | "new-gap"
  /** An earlier request has found that gap. The gap lasts until the client has a new ID. */
  | "known-gap";

export const hasGap = ({ state }: Standing): boolean => state === "new-gap" || state === "known-gap";

/**
 * Returns whether the client should check its confirmed uploads. During a gap, only the first and the last response ask
 * for that, or the client would never finish them.
 */
export const asksForUploads = ({ state }: Standing, fork?: PushOutcome["fork"]): boolean =>
  state === "behind" || state === "new-gap" || (state === "known-gap" && fork === "certain");

export interface PositionContext extends GapContext {
  readonly clock: Clock;
  readonly resendWaits: ResendWaits;
  readonly warnings: ClientWarnings;
}

/** Waits for the writes of a token, and returns whether they have arrived. */
type Wait = (token: ClientToken, timeoutMs: number) => Promise<boolean>;

/** Checks the position that a client claims against what this node has, and records the result in the next token. */
export class ClientPosition {
  /** The token of the first transaction or upload that the client is resending, if there is one. */
  readonly firstResent: ClientToken | undefined;
  readonly rejections: RejectedIncrements;
  readonly #progress: Progress | undefined;
  readonly #gaps: Gaps;
  #isForkDeferred = false;

  constructor(
    private readonly context: PositionContext,
    private readonly request: ReceivedRequest,
    private readonly receipts: Receipts,
  ) {
    this.#gaps = new Gaps(context, request, receipts);
    this.#progress = request.token && readProgress(request.token, receipts.by);
    this.firstResent = request.writes.find(({ token }) => token)?.token ?? request.nextUpload;
    const mayBeElsewhere = (): boolean =>
      request.token !== undefined && readUnanswered(request.token, context.replica.serverUuid).isFromElsewhere;
    const attempts = { owed: this.owed, settled: this.#progress?.settled ?? 0, mayBeElsewhere };
    this.rejections = new RejectedIncrements(request, receipts, attempts, kindsInForce(context.replica));
  }

  /** The last transaction that a node has asked the client to resend, or 0. */
  get owed(): number {
    return this.#progress?.owed ?? 0;
  }

  /**
   * Decides the node's standing, and reports any missing writes that the client cannot resend.
   *
   * @param onBehind is called before the node waits for writes that the client has seen.
   */
  async assess(wait: Wait, onBehind: () => void): Promise<Standing> {
    const { context, request } = this;
    const { replica, replicationTimeoutMs, resendWaits } = context;
    const { last, pageBytes, token, waitMs, writes } = request;
    if (token === undefined && !(await this.#awaitForgotten(wait))) {
      await this.#gaps.reportUnnumbered();
      return { ...(await this.#checkClaim()), state: "behind" };
    }
    if (token === undefined || (await coversToken(context, token, 0))) {
      const resent = this.firstResent;
      // A client that began to resend before a second restore has a token that the node may cover.
      if (resent && !resendWaits.hasWaited && !(await coversToken(context, resent, 0))) {
        onBehind();
        if (!(await wait(resent, replicationTimeoutMs))) resendWaits.observeVainWait();
      }
      return this.#checkClaim();
    }
    if (!hasMark(token, "waited", replica)) onBehind();
    // Without writes, a client without pagination would mistake the empty response for the result.
    const asksAgain = pageBytes !== undefined || writes.length > 0 || waitMs > 0;
    if (asksAgain && !hasMark(token, "passed", replica)) {
      const hasArrived = await wait(token, Math.min(FIRST_WAIT_MS, replicationTimeoutMs));
      return hasArrived ? this.#checkClaim() : { state: "passing", last };
    }
    if (hasMark(token, "waited", replica)) return this.#rewind("known-gap");
    if (await wait(token, replicationTimeoutMs)) return this.#checkClaim();
    resendWaits.observeVainWait();
    resendWaits.observeBehind(this.receipts, token);
    const standing = await this.#rewind("new-gap");
    if (hasGap(standing)) await this.#gaps.reportTransactions(0, request.floorToken ?? token);
    await this.#gaps.reportUnnumbered();
    return standing;
  }

  /** Returns the token for the response. It covers all confirmed transactions of the client's ID, even across a gap. */
  issueToken(standing: Standing, outcome: PushOutcome): string {
    const { fork, last, rejected } = outcome;
    const { replica } = this.context;
    const { token, writes } = this.request;
    if (token && standing.state === "passing")
      return encodeContent({ rows: token.rows, marks: [...token.marks, markOf("passed", replica)] });
    const kept = hasGap(standing) && fork !== "certain" ? token : undefined;
    const isRenewed = (mark: string): boolean => isNeededMark(mark) || isRejectionMark(mark) || isDomainMark(mark);
    const keptMarks = kept ? [...kept.marks.filter((mark) => !isRenewed(mark)), markOf("waited", replica)] : [];
    // A request lists all unanswered transactions, unless it is full.
    const mayResend = writes.length >= PROTOCOL_LIMITS.writesMax || writes.some(({ number }) => number > last);
    const unanswered = token && mayResend ? readUnanswered(token, replica.serverUuid) : undefined;
    const marks = [...withUnanswered(keptMarks, unanswered), domainMarkOf(replica.domainUuid)];
    marks.push(...this.rejections.marksAfter(outcome, hasGap(standing)));
    if (this.#isForkDeferred) marks.push(timeMarkOf(this.context.clock.wallMicros()));
    const owed = Math.max(this.owed, this.request.last);
    // A rejection stays settled until its placeholder arrives.
    const isRejected = rejected || (last === this.request.last && this.#progress?.settled === last + 1);
    const progress = { settled: isRejected ? last + 1 : last, owed: owed > last ? owed : 0 };
    const own = decodeToken(replica.token());
    // A node that has applied the request's writes has a row of its own.
    const isNamed = last > this.request.last || own.some(({ server }) => isWriterOf(replica.serverUuid, server));
    if (!isNamed && !kept) marks.push(issuerMarkOf(replica.serverUuid));
    const whole = { rows: [...own, ...(kept?.rows ?? [])], marks: withProgress(marks, this.receipts.by, progress) };
    const content = kept && last > this.request.last ? withNeededRows(whole, "confirmation", own) : whole;
    // After the resend, this node has every transaction that the client has not forgotten.
    const isForkToken = fork && progress.owed === 0 && (kept || this.#carriesAll(standing, outcome));
    const forgotten = isForkToken ? this.#findForgottenRows(kept !== undefined) : undefined;
    return encodeContent(
      forgotten ? withNeededRows(content, "fork", kept ? [...own, ...forgotten] : forgotten) : content,
    );
  }

  /**
   * Returns the outcome without its fork, if the client must first send a current list of the writes that it keeps.
   * After a long silence, further writes may expire with this response, and the fork token would not stand for them.
   */
  deferFork(standing: Standing, outcome: PushOutcome): PushOutcome {
    const { token } = this.request;
    const heardMicros = token ? Math.max(newestRowOf(token)?.seen ?? 0, readTimeMark(token)) : 0;
    const isSilent = this.context.clock.wallMicros() - heardMicros >= SILENCE_MICROS_MAX;
    this.#isForkDeferred = isSilent && this.#carriesAll(standing, outcome);
    return this.#isForkDeferred ? { last: outcome.last } : outcome;
  }

  /** Returns whether a client leaves its ID only because of a rejection, and so keeps its confirmed writes. */
  #carriesAll({ state }: Standing, { last }: PushOutcome): boolean {
    return state === "current" && this.rejections.isClosedAt(last);
  }

  /** Returns rows that cover all writes which the client no longer keeps, if the request has tokens for all of them. */
  #findForgottenRows(isAfterGap: boolean): TokenRow[] | undefined {
    const { floor, floorToken, forgottenTokens, hasUploads } = this.request;
    // An upload that this node lacks could expire with this response, and then only the fork token would cover it.
    if (isAfterGap && hasUploads) return undefined;
    if (floorToken === undefined && (isAfterGap || floor > 1)) return undefined;
    const tokens = [...(floorToken ? [floorToken] : []), ...forgottenTokens.map((one) => neededPartOf(one, "fork"))];
    const { domainUuid } = this.context.replica;
    if (tokens.some((token) => isForeign(token, domainUuid))) return undefined;
    return tokens.flatMap(({ rows }) => rows);
  }

  /** Waits for the writes that a client has made before it erased its data, and returns whether they have arrived. */
  async #awaitForgotten(wait: Wait): Promise<boolean> {
    const { context, request } = this;
    for (const token of request.forgottenTokens)
      if (!(await coversToken(context, token, 0)) && !(await wait(token, context.replicationTimeoutMs))) return false;
    return true;
  }

  /** Finds the transaction after which the client must resend to this node, which is behind the client. */
  async #rewind(stateOfGap: State): Promise<Standing> {
    const last = await this.#gaps.findLastCovered(this.request.floor, this.request.last);
    return { state: (await this.#gaps.hasAllUpTo(last)) ? "behind" : stateOfGap, last };
  }

  /**
   * Checks the request's `last` on a node that lacks nothing of the token. A correct client's token was issued for that
   * number. For any other client, the node asks for a resend only if it has evidence that transactions are missing.
   */
  async #checkClaim(): Promise<Standing> {
    const { context, owed, request } = this;
    const accepted = { state: "current", last: request.last } as const;
    const settled = request.token ? (this.#progress?.settled ?? request.last) : 0;
    if (request.last <= settled || (await this.#gaps.hasAllUpTo(request.last))) return accepted;

    const { warnings } = context;
    const { serverUuid } = context.replica.status();
    const hasIgnoredResend = owed > settled;
    const known = hasIgnoredResend ? settled : await this.#gaps.findUnpurgedStart();
    if (known === undefined) {
      warnings.reportMissingToken(request, serverUuid);
      return accepted;
    }
    const present = await this.#gaps.findLastCovered(known + 1, request.last);
    const last = Math.max(present, request.floor - 1);
    if (hasIgnoredResend && last < request.last) warnings.reportIgnoredResend(request, owed);
    // This client's token cannot remember that the gap has been reported.
    if (present < last && warnings.observe(request, `gap ${serverUuid} ${last}`))
      await this.#gaps.reportTransactions(present, request.floorToken);
    return { state: "current", last };
  }
}
