import { hash } from "node:crypto";
import type { Clock, Replica, ServerUuid } from "@concordat/replica";
import { FairMap } from "../request/fair-map.js";
import type { ReceivedRequest, ReceivedWrite } from "../request/received-request.js";
import type { Receipts } from "./receipts/receipts.js";
import { formatMark } from "./tokens/token-marks.js";

/** No proxy holds a request for this long. The limit frees a faulty client that never returns its latest token. */
export const REMEMBERED_MS = 3_600_000;

/** A mark with this prefix has a hash that identifies one refusal. */
const PREFIX = "ffffffe";

export const isRefusalMark = (mark: string): boolean => mark.startsWith(PREFIX);

/** A transaction that the node has rejected, or has told its client to send under a new ID. */
export interface Refusal {
  readonly number: number;
  readonly nonce: number;
  /** The hash of the operations. A placeholder or a correction has the same number and nonce, but another hash. */
  readonly digest: string;
  /** The tokens that the node issues after the refusal have this mark. */
  readonly mark: ServerUuid;
  readonly untilMs: number;
}

type Sender = Pick<Receipts, "by" | "user">;

/** Thrown to roll back a transaction of a late request. */
export class LateRequest extends Error {
  override readonly name = "LateRequest";
}

/**
 * Recognizes the requests that a client had sent before the node refused one of their transactions.
 *
 * A refusal writes no receipt, so a delayed or duplicated request could apply a transaction that its client already
 * lists as rejected, or sends under a new ID. Such a request applies nothing. Its response has a token with the refusal's
 * mark. A client that has merely lost the first response returns that token, and its transaction is then judged again.
 *
 * The latest refusal of each client is enough, because all of the client's earlier transactions have receipts.
 */
export class LateRequests {
  readonly #refusals = new FairMap<string, Refusal>();

  constructor(
    private readonly clock: Clock,
    private readonly replica: Pick<Replica, "serverUuid">,
  ) {}

  /** Records a refusal. Call it under the write lock, after checking that the transaction has no receipt. */
  observeRefusal({ by, user }: Sender, write: ReceivedWrite): void {
    const { clock, replica } = this;
    const previous = this.#refusals.get(by)?.mark ?? by;
    const digits = hash("sha256", JSON.stringify([replica.serverUuid, clock.wallMicros(), previous]), "hex");
    const mark = formatMark((PREFIX + digits).slice(0, 32));
    const untilMs = clock.monotonicMs() + REMEMBERED_MS;
    this.#refusals.delete(user, by);
    this.#refusals.set(user, by, { number: write.number, nonce: write.nonce, digest: digestOf(write), mark, untilMs });
  }

  /** Returns the refusal that has overtaken a request, if there is one. */
  findOvertaking(sender: Sender, { last, token, writes }: ReceivedRequest): Refusal | undefined {
    const refusal = this.#find(sender);
    // A client that sends no tokens could never show that its request is new.
    if (!refusal || (token ? token.marks.includes(refusal.mark) : last > 0)) return undefined;
    const write = writes.find(({ nonce, number }) => number === refusal.number && nonce === refusal.nonce);
    return write && digestOf(write) === refusal.digest ? refusal : undefined;
  }

  /** Returns the marks for a response that confirms the client's transactions up to `last`. */
  marksAfter(sender: Sender, last: number): ServerUuid[] {
    const refusal = this.#find(sender);
    return refusal && last < refusal.number ? [refusal.mark] : [];
  }

  #find({ by }: Sender): Refusal | undefined {
    const refusal = this.#refusals.get(by);
    return refusal && this.clock.monotonicMs() < refusal.untilMs ? refusal : undefined;
  }
}

const digestOf = ({ operations }: ReceivedWrite): string => hash("sha256", operations ?? "", "base64");
