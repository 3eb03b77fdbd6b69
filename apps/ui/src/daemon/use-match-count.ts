import { useEffect, useState } from "preact/hooks";
import type { ChangeFeed } from "./change-feed.js";
import type { SelectedFrom } from "./conditional-write.js";
import type { DataApi } from "./data-api.js";
import { keepReading } from "./keep-reading.js";

/** Recount rarely, because a count may have to read all entries. */
const PACE = { leastMs: 500, pauses: 20 };

/**
 * Counts the entries that match a list's query, and recounts after changes. Returns `undefined` if the count is not
 * known yet, or if `list` is undefined.
 */
export const useMatchCount = (api: DataApi, feed: ChangeFeed, list: SelectedFrom | undefined): number | undefined => {
  const [counted, setCounted] = useState<{ readonly key: string; readonly total: number | undefined }>();
  const key = JSON.stringify(list ?? null);
  useEffect(() => {
    if (list === undefined) return;
    return keepReading(feed, PACE, async (signal) => {
      const { total } = await api.list({ ...list, total: true, limit: 1 }, signal);
      setCounted({ key, total });
    });
  }, [api, feed, key]);
  return counted?.key === key ? counted.total : undefined;
};
