/**
 * Calls `ask` immediately, and again `intervalMs()` after each call finishes, until `signal` is aborted. `wake` skips
 * the current delay.
 */
export const startPolling = (
  intervalMs: () => number,
  ask: () => Promise<void>,
  signal: AbortSignal,
): { wake(): void } => {
  let wake = (): void => {};
  const run = async (): Promise<void> => {
    while (!signal.aborted) {
      // If `wake` is called during a request, poll again immediately, because the response may predate the change.
      let isWoken = false;
      wake = () => {
        isWoken = true;
      };
      await ask();
      if (isWoken) continue;
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, intervalMs());
        wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  };
  signal.addEventListener("abort", () => wake(), { once: true });
  void run();
  return { wake: () => wake() };
};
