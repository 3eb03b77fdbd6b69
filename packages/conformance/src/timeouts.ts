import { NotTested } from "./violation.js";
import { Silence } from "./wire.js";

/** Counts the timeouts of the peer in one role, so that a silent peer does not cost one timeout per requirement. */
export class Timeouts {
  readonly #role: string;
  #countLeft: number;
  #skipReason: string | undefined;

  constructor(role: "consumer" | "supplier", countMax: number) {
    this.#role = role;
    this.#countLeft = countMax;
  }

  /** Throws `NotTested` if the runner has given up on this role. */
  expectResponsive(): void {
    if (this.#skipReason !== undefined) throw new NotTested(this.#skipReason);
  }

  /** Waits for `arrival`. A timeout is counted, and its error names the `awaited` message. */
  async waitFor<T>(awaited: string, arrival: Promise<T>): Promise<T> {
    try {
      return await arrival;
    } catch (error) {
      throw error instanceof Silence ? this.count(`expected ${awaited}, but ${error.message}`) : error;
    }
  }

  /** Counts a timeout, and returns the error to throw. */
  count(reason: string): Silence {
    this.#countLeft -= 1;
    if (this.#countLeft <= 0) this.giveUp(`the peer has timed out repeatedly as a ${this.#role} (${reason})`);
    return new Silence(reason);
  }

  giveUp(reason: string): void {
    this.#skipReason = reason;
  }

  /** Allows one more attempt after repeated timeouts. */
  retry(): void {
    if (this.#countLeft <= 0) this.#skipReason = undefined;
  }
}
