export interface AwakeClock {
  /** Returns the number of milliseconds since the clock started, excluding time during which the machine was asleep. */
  readonly nowMs: () => number;
  readonly stop: () => void;
}

const TICK_MS = 5_000;

/** Starts a clock that counts timer ticks, so that it stops while the machine is asleep. */
export const startAwakeClock = (): AwakeClock => {
  let ticks = 0;
  const timer = setInterval(() => {
    ticks += 1;
  }, TICK_MS).unref();
  return { nowMs: () => ticks * TICK_MS, stop: () => clearInterval(timer) };
};
