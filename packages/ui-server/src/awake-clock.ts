export interface AwakeClock {
  /** Milliseconds since the start in which the machine was awake. */
  readonly nowMs: () => number;
  readonly stop: () => void;
}

const TICK_MS = 5_000;

/** Counts the ticks of a timer, of which there are none while the machine sleeps. */
export const startAwakeClock = (): AwakeClock => {
  let ticks = 0;
  const timer = setInterval(() => {
    ticks += 1;
  }, TICK_MS).unref();
  return { nowMs: () => ticks * TICK_MS, stop: () => clearInterval(timer) };
};
