import type { LocalState } from "../local/local-state.js";
import type { UploadOrder } from "../outbox/upload-order.js";

/** How long an upload may delay unrelated transactions while the server is accepting requests. */
const STALL_MS = 60_000;

/** How long the next upload may take directly after a stall, because the transactions have already waited. */
const FURTHER_MS = 10_000;

/** A longer time between two responses counts as this much, because the device may have been asleep. */
const STEP_MS_MAX = 20_000;

/**
 * Rejects the uploads that keep unrelated transactions waiting. The time starts again whenever the outbox advances, an
 * awaited upload arrives, or the server refuses an upload temporarily. It stands still while sync requests fail,
 * and while the client waits for its turn to resend.
 */
export class StallTimer {
  #situation: string | undefined;
  #leftMs = STALL_MS;
  #lastMs: number | undefined;

  constructor(
    private readonly state: LocalState,
    private readonly order: UploadOrder,
  ) {}

  /** Stops the time until the next response. */
  pause(): void {
    this.#lastMs = undefined;
  }

  async observeResponse(nowMs: number): Promise<void> {
    const situation = this.#situationNow();
    const stepMs = Math.min(Math.max(nowMs - (this.#lastMs ?? nowMs), 0), STEP_MS_MAX);
    const isAfterStall = this.#leftMs <= 0 && situation !== undefined;
    if (situation !== undefined && situation === this.#situation) this.#leftMs -= stepMs;
    else this.#leftMs = isAfterStall ? FURTHER_MS : STALL_MS;
    [this.#situation, this.#lastMs] = [situation, nowMs];
    if (this.#leftMs > 0) return;
    await this.state.updateOutbox((update) => {
      const hold = this.#situationNow() === situation && this.order.firstHold();
      if (hold && !update.deferToDeletion(hold.uploads))
        update.reject(hold.uploads, { code: "upload_stalled" }, this.order.followersOf(hold.uploads));
    });
  }

  /** Identifies the current wait, or returns `undefined` if no upload is to blame for delaying a transaction. */
  #situationNow(): string | undefined {
    const { order, state } = this;
    const [hold, { count, isCurrent }] = [order.firstHold(), state.refusals];
    const isNext = hold?.transaction.number === state.reached.last + 1;
    if (!hold || !isNext || isCurrent || !order.delaysUnrelated(hold)) return undefined;
    return [hold.transaction.nonce, hold.uploads.length, count].join();
  }
}
