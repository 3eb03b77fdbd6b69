import type { LocalState } from "../local/local-state.js";
import type { UploadOrder } from "../write/upload-order.js";

/** How long an upload may delay unrelated transactions while the server is accepting requests. */
const STALL_MS = 60_000;

/** A longer time between two responses counts as this much, because the device may have been asleep. */
const STEP_MS_MAX = 20_000;

/**
 * Rejects the uploads that keep unrelated transactions waiting. The time starts again whenever the outbox advances, an
 * awaited upload arrives, or the server refuses an upload temporarily. It stands still while sync requests fail.
 */
export class StallTimer {
  #situation: string | undefined;
  #waitedMs = 0;
  #lastMs: number | undefined;

  constructor(
    private readonly state: LocalState,
    private readonly order: UploadOrder,
  ) {}

  observeFailure(): void {
    this.#lastMs = undefined;
  }

  async observeResponse(nowMs: number): Promise<void> {
    const situation = this.#situationNow();
    const stepMs = Math.min(Math.max(nowMs - (this.#lastMs ?? nowMs), 0), STEP_MS_MAX);
    this.#waitedMs = situation !== undefined && situation === this.#situation ? this.#waitedMs + stepMs : 0;
    [this.#situation, this.#lastMs] = [situation, nowMs];
    if (this.#waitedMs < STALL_MS) return;
    await this.state.update(() => {
      const hold = this.#situationNow() === situation && this.order.firstHold();
      return hold ? this.order.rowsOfRejection(hold.uploads, { code: "upload_stalled" }) : new Map();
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
