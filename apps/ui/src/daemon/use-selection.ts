import type { EntryJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import type { DataApi, ListQuery } from "./data-api.js";
import { searchedPages } from "./use-table.js";

/** The entries that bulk actions apply to: the ticked rows of the page, or all matches of the list. */
export interface Selection {
  readonly entries: readonly EntryJson[];
  /** The UUIDs of the selected rows of the page. */
  readonly ticked: ReadonlySet<string>;
  /** Whether the selection covers all matches. `finding` means that they are still being read. */
  readonly scope: "page" | "finding" | "matches";
  readonly problem: string | undefined;
  /** Selects exactly these rows of the page. */
  readonly tick: (uuids: ReadonlySet<string>) => void;
  readonly selectMatches: () => void;
}

type State = Pick<Selection, "scope"> & {
  readonly list: string;
  readonly uuids: ReadonlySet<string>;
  readonly matches?: readonly EntryJson[];
  readonly problem?: string;
};

const NO_LIMIT = Number.POSITIVE_INFINITY;

/**
 * Manages the selection in a list. "All matches" means the entries that matched when the user asked for them, so that
 * an action never affects more entries than its dialog has counted.
 */
export const useSelection = (
  api: DataApi,
  { kind, search, filter }: Pick<ListQuery, "kind" | "search" | "filter">,
  rows: readonly EntryJson[],
): Selection => {
  const list = JSON.stringify([kind, search, filter]);
  const none: State = { list, scope: "page", uuids: new Set() };
  const [kept, setState] = useState(none);
  useEffect(() => setState(none), [list]);
  const { scope, uuids, matches, problem } = kept.list === list ? kept : none;
  useEffect(() => {
    if (scope !== "finding") return;
    const stopped = new AbortController();
    const find = async (): Promise<void> => {
      for await (const page of searchedPages(api, { kind, search, filter, limit: NO_LIMIT }, stopped.signal)) {
        if (stopped.signal.aborted) return;
        const found = page.isReading ? uuids : new Set(page.rows.map(({ uuid }) => uuid));
        setState({ list, scope: page.isReading ? "finding" : "matches", uuids: found, matches: page.rows });
      }
    };
    void find().catch((error: Error) => {
      if (!stopped.signal.aborted) setState({ ...none, uuids, problem: error.message });
    });
    return () => stopped.abort();
  }, [api, list, scope]);
  const shown = rows.filter(({ uuid }) => uuids.has(uuid));
  return {
    entries: matches ?? shown,
    ticked: new Set(shown.map(({ uuid }) => uuid)),
    scope,
    problem,
    tick: (ticked) => setState({ ...none, uuids: ticked }),
    selectMatches: () => setState({ list, scope: "finding", uuids, matches: [] }),
  };
};
