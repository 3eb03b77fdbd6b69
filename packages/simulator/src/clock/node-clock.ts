import type { VirtualTime } from "../world/virtual-time.js";

/** The wall-clock time at which every simulation begins. */
export const EPOCH_MICROS = 1_700_000_000_000_000;

/** A machine's wall clock, which can be incorrect, jump or stop. */
export class NodeClock {
  #offsetMicros = 0;
  /** The number of seconds that this clock advances for each simulated second. */
  #rate = 1;
  #sinceMs = 0;
  #baseMicros = EPOCH_MICROS;
  readonly #time: VirtualTime;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  wallMicros(): number {
    const passedMicros = (this.#time.nowMs - this.#sinceMs) * 1_000 * this.#rate;
    return Math.floor(this.#baseMicros + this.#offsetMicros + passedMicros);
  }

  /** The number of milliseconds by which this clock is ahead of simulated time. */
  get aheadMs(): number {
    return (this.wallMicros() - EPOCH_MICROS) / 1_000 - this.#time.nowMs;
  }

  jump(ms: number): void {
    this.#offsetMicros += Math.round(ms * 1_000);
  }

  /** Sets the speed of the clock. A rate of 0 stops the clock. */
  runAt(rate: number): void {
    const shown = this.wallMicros();
    this.#offsetMicros = 0;
    this.#baseMicros = shown;
    this.#sinceMs = this.#time.nowMs;
    this.#rate = rate;
  }

  putRight(): void {
    this.runAt(1);
    this.jump(-this.aheadMs);
  }
}
