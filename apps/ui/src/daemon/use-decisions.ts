import { useEffect, useState } from "preact/hooks";
import { type Decision, decisionsOf, sidesOf } from "../model/data/decision.js";
import type { ChangeFeed } from "./change-feed.js";
import type { DataApi } from "./data-api.js";
import { keepReading } from "./keep-reading.js";

export interface Decisions {
  readonly all: readonly Decision[];
  readonly isLoaded: boolean;
  /** Whether there are more conflicts than were loaded. */
  readonly hasMore: boolean;
  /** The UUIDs of the entries that are involved in a conflict. */
  readonly uuids: ReadonlySet<string>;
}

const NONE: Decisions = { all: [], isLoaded: false, hasMore: false, uuids: new Set() };

const PACE = { leastMs: 500, pauses: 4 };

/** Loads the unresolved conflicts, and reloads them after changes. */
export const useDecisions = (api: DataApi, feed: ChangeFeed): Decisions => {
  const [decisions, setDecisions] = useState(NONE);
  useEffect(
    () =>
      keepReading(feed, PACE, async (signal) => {
        const { conflicts, next } = await api.conflicts(signal);
        const uuids = new Set(
          conflicts.flatMap((conflict) => [conflict.uuid, ...sidesOf(conflict).map((side) => side.uuid)]),
        );
        setDecisions({ all: decisionsOf(conflicts), isLoaded: true, hasMore: next !== undefined, uuids });
      }),
    [api, feed],
  );
  return decisions;
};
