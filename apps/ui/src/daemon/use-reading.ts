import { useEffect, useState } from "preact/hooks";
import type { ChangeFeed } from "./change-feed.js";
import { keepReading } from "./keep-reading.js";

/** The result of a request. Both properties are absent until the first response arrives. */
export interface Reading<T> {
  readonly value?: T;
  readonly problem?: string;
}

const PACE = { leastMs: 500, pauses: 4 };

/**
 * Calls `read` now and after every change to the database. If a later call fails, the last value is kept.
 *
 * @param key identifies what `read` reads. Changing the key discards the current value.
 */
export const useReading = <T>(feed: ChangeFeed, key: string, read: (signal: AbortSignal) => Promise<T>): Reading<T> => {
  const [reading, setReading] = useState<Reading<T> & { readonly key?: string }>({});
  useEffect(
    () =>
      keepReading(feed, PACE, async (signal) => {
        const next = await read(signal).then(
          (value) => ({ key, value }),
          (error: Error) => ({ key, problem: error.message }),
        );
        if (signal.aborted) return;
        setReading((before) => ("problem" in next && before.key === key && "value" in before ? before : next));
      }),
    [feed, key],
  );
  return reading.key === key ? reading : {};
};
