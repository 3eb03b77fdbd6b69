import type { Clock } from "../api/ports.js";

/** A point in time by both of this node's clocks, in milliseconds. */
export interface Moment {
  readonly wallMs: number;
  readonly monotonicMs: number;
}

export const momentOf = (clock: Clock): Moment => ({
  wallMs: clock.wallMicros() / 1_000,
  monotonicMs: clock.monotonicMs(),
});

export const shiftedBy = ({ monotonicMs, wallMs }: Moment, ms: number): Moment => ({
  wallMs: wallMs + ms,
  monotonicMs: monotonicMs + ms,
});

/**
 * Returns the time between two moments, by the clock that shows more. The wall clock can be set back, and the monotonic
 * clock stops while the machine is suspended.
 */
export const elapsedMs = (from: Moment, to: Moment): number =>
  Math.max(to.wallMs - from.wallMs, to.monotonicMs - from.monotonicMs);
