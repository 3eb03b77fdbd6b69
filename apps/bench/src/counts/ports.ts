import type { Clock, Random } from "@concordat/replica";

/** Returns a stopped clock and seeded random numbers, with which an operation does the same work in every run. */
export const countablePorts = (): { readonly clock: Clock; readonly random: Random } => ({
  clock: stoppedClock,
  random: seededRandom(),
});

/** Short sleeps are pauses within a task, and end at once. Longer sleeps are timers, and never expire. */
const PAUSE_MS_MAX = 50;

const stoppedClock: Clock = {
  wallMicros: () => Date.UTC(2027, 0, 1) * 1_000,
  monotonicMs: () => 0,
  sleep: (ms, signal) =>
    new Promise((resolve) => {
      if (signal?.aborted || ms < PAUSE_MS_MAX) setImmediate(resolve);
      else signal?.addEventListener("abort", () => resolve());
    }),
};

const seededRandom = (): Random => {
  let seed = 1;
  return {
    bytes: (length) => {
      const bytes = new Uint8Array(length);
      for (let at = 0; at < length; at += 1) {
        seed = Math.imul(seed, 1_664_525) + 1_013_904_223;
        bytes[at] = seed >>> 24;
      }
      return bytes;
    },
    fraction: () => 0.5,
  };
};
