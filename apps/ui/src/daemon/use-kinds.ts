import type { KindPageJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import type { ChangeFeed } from "./change-feed.js";
import type { DataApi } from "./data-api.js";
import { keepReading } from "./keep-reading.js";

export interface Kinds {
  readonly kinds: KindPageJson["kinds"];
  readonly unnamed: number;
  readonly searched: number;
  /** Whether all entries have been counted. */
  readonly isWhole: boolean;
}

/** Recount rarely, because without an index each count scans all entries. */
const PACE = { leastMs: 1_000, pauses: 20 };

/**
 * Counts the entries of each kind, and recounts after changes. The last complete counts are kept until a recount
 * finishes.
 */
export const useKinds = (api: DataApi, feed: ChangeFeed): Kinds | undefined => {
  const [kinds, setKinds] = useState<Kinds | undefined>();
  useEffect(
    () =>
      keepReading(feed, PACE, async (signal) => {
        for await (const counted of countKinds(api, signal))
          setKinds((before) => (before?.isWhole && !counted.isWhole ? before : counted));
      }),
    [api, feed],
  );
  return kinds;
};

/** Yields the running totals after each page. */
async function* countKinds(api: DataApi, signal: AbortSignal): AsyncGenerator<Kinds> {
  const counts = new Map<string, number>();
  let [unnamed, searched, cursor]: [number, number, string?] = [0, 0];
  do {
    const page: KindPageJson = await api.kinds(cursor, signal);
    for (const { kind, entries } of page.kinds) counts.set(kind, (counts.get(kind) ?? 0) + entries);
    unnamed += page.unnamed;
    searched += page.searched;
    cursor = page.next;
    const kinds = [...counts].map(([kind, entries]) => ({ kind, entries }));
    kinds.sort((one, other) => one.kind.localeCompare(other.kind));
    yield { kinds, unnamed, searched, isWhole: cursor === undefined };
  } while (cursor !== undefined);
}
