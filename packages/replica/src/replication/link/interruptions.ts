import type { RefreshProgress } from "../../api/replica-status.js";
import type { LinkReport } from "./link-state.js";

/** One or two interruptions are routine, for example when a partner restarts. */
const FRUITLESS_TRANSFERS_MAX = 3;

/** Tracks the transfers of one link that the network interrupts, to tell slow progress from no progress at all. */
export class Interruptions {
  /** Whether the current attempt has stored entries that no earlier attempt had reached. */
  hasAdvanced = false;
  #isTransferring = false;
  /** The number of consecutive transfers that were interrupted before they had advanced. */
  #fruitless = 0;
  /** The largest number of entries that an unfinished copy has reached. */
  #copiedMax = 0;

  constructor(private readonly origin: string) {}

  get isStalled(): boolean {
    return this.#fruitless >= FRUITLESS_TRANSFERS_MAX;
  }

  observeAttempt(): void {
    this.hasAdvanced = false;
    this.#isTransferring = false;
  }

  /** Records that a transfer is running, and has stored this many additional entries. */
  observeTransfer(entries: number): void {
    this.#isTransferring = true;
    if (entries <= 0) return;
    this.hasAdvanced = true;
    this.#fruitless = 0;
  }

  /** A copy that starts over has not advanced until it passes the point at which it was interrupted. */
  observeCopy({ entries }: RefreshProgress): void {
    this.observeTransfer(entries - this.#copiedMax);
    this.#copiedMax = Math.max(this.#copiedMax, entries);
  }

  observeCompleted(): void {
    this.observeAttempt();
    this.#fruitless = 0;
    this.#copiedMax = 0;
  }

  /** Records a network failure with the message `cause`, and returns a report if the link has stalled. */
  observeFailure(cause: string): LinkReport | undefined {
    if (!this.#isTransferring || this.hasAdvanced) return undefined;
    this.#fruitless += 1;
    if (!this.isStalled) return undefined;
    return {
      state: "unreachable",
      reason: "stalled",
      message: `The last ${this.#fruitless} transfers from ${this.origin} were interrupted before they made any progress. ${cause}`,
      remedy:
        "Check the network for a proxy or firewall that limits the size or duration of connections. A connection must last long enough to carry the largest entry.",
    };
  }
}
