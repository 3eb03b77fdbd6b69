import type { ChangeFeed, OnChange } from "./change-feed.js";

export interface ReadingOptions {
  /** The minimum delay between two reads. */
  readonly leastMs: number;
  /** The delay after a read, as a multiple of the time that the read took. The default is 2. */
  readonly pauses?: number | undefined;
  /**
   * Called for each change. Returns whether the data must be read again. By default, every change triggers a
   * read.
   */
  readonly isAffected?: (...change: Parameters<OnChange>) => boolean;
}

/**
 * Runs `read` immediately and again after changes. Calling the returned function stops this and aborts the signal
 * passed to `read`.
 */
export const keepReading = (
  feed: ChangeFeed,
  { leastMs, pauses = 2, isAffected = () => true }: ReadingOptions,
  read: (signal: AbortSignal) => Promise<void>,
): (() => void) => {
  const stopped = new AbortController();
  let isRunning = false;
  let isWanted = true;
  const run = async (): Promise<void> => {
    isRunning = true;
    while (isWanted && !stopped.signal.aborted) {
      isWanted = false;
      const startedAt = performance.now();
      // Ignore errors. The connection notice reports outages, and the feed triggers another read when it reconnects.
      await read(stopped.signal).catch(() => undefined);
      const waitMs = Math.max(leastMs, pauses * (performance.now() - startedAt));
      await new Promise((resolve) => setTimeout(resolve, waitMs));
    }
    isRunning = false;
  };
  void run();
  const end = feed.listen((uuid, own) => {
    if (!isAffected(uuid, own)) return;
    isWanted = true;
    if (!isRunning) void run();
  });
  return () => {
    stopped.abort();
    end();
  };
};
