import { ClientError } from "../api/client-error.js";
import { PROTOCOL_LIMITS } from "../api/messages.js";
import type { LocalState } from "../local/local-state.js";
import { HEAD } from "../local/stored-rows.js";
import { type Attempt, attemptOf, rowsBeforeSending, rowsOfUnapplied } from "./attempt.js";
import { type Endpoint, postRequest, type Reply } from "./post-request.js";
import { addRejection, addResponse, isCurrent, queuedIn } from "./response-rows.js";

/** Performs individual exchanges with the server. An exchange sends a request and stores the response. */
export class Exchanger {
  #isReachable = false;
  #writesMax: number = PROTOCOL_LIMITS.writesMax;
  /** The nonces of the transactions that were sent while the disk was too full to record the attempt. */
  readonly #uncounted = new Set<number>();

  constructor(
    private readonly state: LocalState,
    private readonly user: string,
    private readonly endpoint: Endpoint,
  ) {}

  /**
   * Performs one exchange.
   *
   * @param interruption cancels a request that is only waiting for changes. The exchange is then treated as skipped.
   * @returns whether the response has been stored.
   * @throws ClientError
   */
  async exchange(waitMs: number, interruption: AbortSignal, closing: AbortSignal): Promise<boolean> {
    await this.state.refresh();
    const attempt = await this.#prepare(waitMs, closing);
    const signal = attempt.request.waitMs > 0 ? interruption : closing;
    const reply = await postRequest(this.endpoint, attempt.request, signal);
    if (signal.aborted) return false;
    if (reply.kind === "failed") return this.#fail(attempt, reply);
    this.#isReachable = true;
    let isStored = false;
    await this.state.update(() => {
      const rows = rowsOfUnapplied(this.state, attempt, reply.response.last);
      isStored = isCurrent(this.state, attempt);
      if (isStored) addResponse(rows, this.state, reply.response, this.endpoint.clock.wallMicros());
      return rows;
    });
    return isStored;
  }

  async #prepare(waitMs: number, closing: AbortSignal): Promise<Attempt> {
    const nowMicros = this.endpoint.clock.wallMicros();
    const options = { user: this.user, nowMicros, isReachable: this.#isReachable, writesMax: this.#writesMax, waitMs };
    let attempt = attemptOf(this.state, options, this.#uncounted);
    try {
      await this.state.update(() => {
        attempt = attemptOf(this.state, options, this.#uncounted);
        return rowsBeforeSending(attempt);
      });
      for (const { nonce } of attempt.sent) this.#uncounted.delete(nonce);
    } catch (error) {
      // Send the request even though the disk is full, because the transactions are safer on the server. Ignore the
      // response, which cannot be stored.
      if (!(error instanceof ClientError && error.code === "storage_full")) throw error;
      for (const { nonce } of attempt.sent) this.#uncounted.add(nonce);
      await postRequest(this.endpoint, attempt.request, closing);
      throw error;
    }
    return attempt;
  }

  async #fail(attempt: Attempt, { error, isUnapplied }: Reply & { readonly kind: "failed" }): Promise<boolean> {
    const { state } = this;
    const [first, second] = attempt.sent;
    // A proxy may have a lower size limit than the server. One large transaction must not block all later transactions.
    const isTooLarge = error.code === "request_too_large" && first !== undefined && first.operations.length > 0;
    if (isTooLarge && second) this.#writesMax = Math.ceil(attempt.sent.length / 2);
    this.#isReachable = isTooLarge;
    if (isUnapplied)
      await state.update(() => {
        const rows = rowsOfUnapplied(state, attempt, attempt.head.last);
        const alone = isTooLarge && !second && isCurrent(state, attempt) && queuedIn(rows, state, first.number);
        if (!alone) return rows;
        addRejection(rows, state, alone, { code: "entry_too_large" });
        return rows.set(HEAD, { ...state.head, responses: state.head.responses + 1 });
      });
    if (isTooLarge) return false;
    throw error;
  }
}
