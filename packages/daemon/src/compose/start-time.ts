export interface ClockReading {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

/**
 * A clock jump larger than this means that the system clock was set. Normal time synchronisation makes smaller
 * adjustments.
 */
const CLOCK_SET_MS = 10_000;

/**
 * Tracks the process's start time relative to the current wall clock, so that the uptime stays correct after the clock
 * is set.
 */
export class StartTime {
  readonly #began: ClockReading;
  #wallMs: number;

  constructor(began: ClockReading) {
    this.#began = began;
    this.#wallMs = began.wallMs;
  }

  /** Returns the start time in milliseconds since the Unix epoch. The value changes only when the clock is set. */
  seenAt({ wallMs, monotonicMs }: ClockReading): number {
    const startedMs = wallMs - (monotonicMs - this.#began.monotonicMs);
    if (Math.abs(startedMs - this.#wallMs) > CLOCK_SET_MS) this.#wallMs = Math.round(startedMs);
    return this.#wallMs;
  }
}
