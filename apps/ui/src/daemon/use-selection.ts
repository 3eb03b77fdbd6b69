import type { EntryJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import { type EntryChange, withChange } from "../model/data/entry-change.js";
import type { SelectedFrom } from "./conditional-write.js";
import type { DataApi } from "./data-api.js";
import { searchedPages } from "./searched-pages.js";
import type { Acts } from "./use-acts.js";

/** The entries that bulk actions apply to: the checked rows on the page, or all matching entries. */
export interface Selection {
  /** A snapshot of the entries, taken when the user selected them and updated with the user's own later changes. */
  readonly entries: readonly EntryJson[];
  readonly list: SelectedFrom;
  /** The UUIDs of the selected rows on the page. */
  readonly ticked: ReadonlySet<string>;
  /** Whether the selection covers all matches. `finding` means that the matches are still loading. */
  readonly scope: "page" | "finding" | "matches";
  readonly problem: string | undefined;
  /** Selects exactly these rows on the page. */
  readonly tick: (uuids: ReadonlySet<string>) => void;
  readonly selectMatches: () => void;
}

type State = Pick<Selection, "scope"> & {
  readonly key: string;
  readonly selected: ReadonlyMap<string, EntryJson>;
  readonly problem?: string;
};

const NO_LIMIT = Number.POSITIVE_INFINITY;

const byUuid = (entries: readonly EntryJson[]): State["selected"] => new Map(entries.map((one) => [one.uuid, one]));

/**
 * Manages the selection in a list. "All matches" means the entries that matched when the user selected them, so that an
 * action never affects more entries than its dialog reported.
 */
export const useSelection = (
  api: DataApi,
  acts: Acts,
  { kind, search, typos, filter }: SelectedFrom,
  rows: readonly EntryJson[],
): Selection => {
  const list = { kind, search, typos, filter };
  const key = JSON.stringify(list);
  const none: State = { key, scope: "page", selected: new Map() };
  const [kept, setState] = useState(none);
  const [found, setFound] = useState<readonly EntryJson[]>([]);
  useEffect(() => setState(none), [key]);
  useEffect(() => acts.listen((changes) => setState((state) => withOwnChanges(state, changes))), []);
  const { scope, selected, problem } = kept.key === key ? kept : none;
  useEffect(() => {
    if (scope !== "finding") return;
    const stopped = new AbortController();
    const find = async (): Promise<void> => {
      for await (const page of searchedPages(api, { ...list, limit: NO_LIMIT }, stopped.signal)) {
        if (stopped.signal.aborted) return;
        setFound(page.isReading ? page.rows : []);
        if (!page.isReading) setState({ key, scope: "matches", selected: byUuid(page.rows) });
      }
    };
    void find().catch((error: Error) => {
      if (!stopped.signal.aborted) setState({ ...none, selected, problem: error.message });
    });
    return () => stopped.abort();
  }, [api, key, scope]);
  const shown = rows.flatMap(({ uuid }) => selected.get(uuid) ?? []);
  return {
    entries: scope === "page" ? shown : scope === "finding" ? found : [...selected.values()],
    list,
    ticked: new Set(shown.map(({ uuid }) => uuid)),
    scope,
    problem,
    tick: (uuids) => {
      const ticked = rows.filter(({ uuid }) => uuids.has(uuid)).map((row) => selected.get(row.uuid) ?? row);
      setState({ ...none, selected: byUuid(ticked) });
    },
    selectMatches: () => {
      setFound([]);
      setState({ key, scope: "finding", selected });
    },
  };
};

const withOwnChanges = (state: State, changes: readonly EntryChange[]): State => {
  const selected = new Map(state.selected);
  for (const change of changes) {
    const entry = selected.get(change.uuid);
    if (entry) selected.set(entry.uuid, withChange(entry, change));
  }
  return { ...state, selected };
};
