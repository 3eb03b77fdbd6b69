/** Returns a monotonic time in milliseconds. It is used only to limit waiting times. */
export const monotonicMs = (): number => performance.now();

export const pause = (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

/** Calls `work` after `ms`, and returns a function that cancels the call. */
export const later = (ms: number, work: () => void): (() => void) => {
  const timer = setTimeout(work, ms);
  return () => clearTimeout(timer);
};
