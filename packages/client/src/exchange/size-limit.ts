import type { ClientError } from "../api/client-error.js";
import { bytesOf } from "../change/sendable.js";
import { type Attempt, payloadOf } from "./attempt.js";

/** A request whose operations and sums take less space than this is not refused for its size. */
const SUSPECT_BYTES_MIN = 2_000;

/** The limit doubles after this many responses, because the failures may have had another cause. */
const RESPONSES_PER_DOUBLING = 20;

/** A transaction is given up when a proxy has refused it this often, although it was sent alone. */
const REFUSALS_MAX = 5;

/** What to do after a failed request. */
export type SizeVerdict =
  /** Report the failure as it is. */
  | "report"
  /** Send a smaller request at once. If the size was not the cause, that request reports the failure. */
  | "try-smaller"
  /** Report that a single transaction seems to be too large. */
  | "too-large"
  /** Reject that transaction, so that it does not block the queue. */
  | "reject";

/** Finds the size limit of a firewall or a proxy that refuses large requests with any status, or drops them. */
export class SizeLimit {
  /** The size limit for the operations and sums of a request. */
  bytesMax = Number.POSITIVE_INFINITY;
  /**
   * How many requests without operations must succeed before the next attempt. The number grows with each refusal, so
   * that one broken server behind a round-robin load balancer does not look like a size limit.
   */
  probesLeft = 0;
  #refusals = 0;
  #responses = 0;

  observeResponse({ request, sent }: Attempt, last: number): void {
    if (sent.length > 0 || last > request.last) this.#refusals = 0;
    this.probesLeft = Math.max(this.probesLeft - 1, 0);
    this.#responses += 1;
    if (this.#responses % RESPONSES_PER_DOUBLING === 0) this.bytesMax *= 2;
  }

  /** Records a failure that did not come from the sync route. */
  observeFailure({ request: { sample, subSums, sums }, sent }: Attempt, { code }: ClientError): SizeVerdict {
    const operations = sent.flatMap(payloadOf);
    const bytes = bytesOf([operations, sample, sums, subSums]);
    if (bytes < SUSPECT_BYTES_MIN) {
      this.bytesMax = Number.POSITIVE_INFINITY;
      this.#refusals = 0;
      return "report";
    }
    this.bytesMax = bytes / 2;
    this.#responses = 0;
    if (code === "offline" || code === "server_busy") return "report";
    if (sent.length !== 1 || sample || sums?.length) return "try-smaller";
    this.#refusals = (this.#refusals + 1) % REFUSALS_MAX;
    this.probesLeft = this.#refusals;
    if (this.#refusals === 0) return "reject";
    return this.#refusals === 1 ? "try-smaller" : "too-large";
  }
}
