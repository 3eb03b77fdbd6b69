import type { EntryJson } from "@concordat/http-api/json";
import { useEffect, useState } from "preact/hooks";
import { labelNameOf, labelOf } from "../model/data/columns.js";
import { conditionFor } from "../model/data/conditions.js";
import { UUID } from "../model/data/value.js";
import type { DataApi, ListQuery } from "./data-api.js";
import { searchedPages, tolerantPages } from "./searched-pages.js";
import { BEGINNING, type TableReading } from "./use-table.js";

/** The debounce delay. People usually type the next character within this time. */
const TYPING_MS = 150;

type Found = Pick<TableReading, "rows" | "searched" | "isReading" | "typos">;

/** Searches for entries as the user types. An entry whose name matches exactly is listed first. */
export const useFound = (api: DataApi, { kind, search, limit }: ListQuery): Found => {
  const [found, setFound] = useState<Found>(BEGINNING);
  useEffect(() => {
    const stopped = new AbortController();
    const { signal } = stopped;
    setFound(BEGINNING);
    if (search === undefined) return;
    const find = async (): Promise<void> => {
      if (UUID.test(search))
        return setFound({ rows: (await api.entries([search], signal)).entries, searched: 1, isReading: false });
      for await (const page of foundPages(api, { kind, search, limit }, signal)) if (!signal.aborted) setFound(page);
    };
    const timer = setTimeout(() => void find().catch(() => undefined), TYPING_MS);
    return () => {
      clearTimeout(timer);
      stopped.abort();
    };
  }, [api, kind, search, limit]);
  return found;
};

/**
 * Yields the search results as they arrive, with exact name matches first. Many entries may contain "207", so the entry
 * named 207 is looked up with a separate query, which can use an index.
 */
async function* foundPages(
  api: DataApi,
  { kind, search, limit }: ListQuery & { readonly search: string },
  signal: AbortSignal,
): AsyncGenerator<Found> {
  const isCalledSo = (entry: EntryJson): boolean => labelOf(entry).toLowerCase() === search.toLowerCase();
  const byName = (entry: EntryJson): ReturnType<typeof searchedPages> | undefined => {
    const name = labelNameOf(entry.attributes);
    if (name === undefined) return undefined;
    const value = typeof entry.attributes[name] === "number" && /^\d{1,15}$/.test(search) ? Number(search) : search;
    return searchedPages(api, { kind, filter: conditionFor(name, value), limit: 1 }, signal);
  };
  let named: ReturnType<typeof byName>;
  let page: Found = BEGINNING;
  let called: readonly EntryJson[] = [];
  const ranked = (): Found => {
    const rows = [...called, ...page.rows.filter(isCalledSo), ...page.rows];
    return { ...page, rows: [...new Map(rows.map((entry) => [entry.uuid, entry])).values()].slice(0, limit) };
  };
  for await (const step of tolerantPages(api, { kind, search, limit }, signal)) {
    page = step;
    const [first] = step.rows;
    if (first && step.next !== undefined && named === undefined && !step.rows.some(isCalledSo)) {
      named = byName(first);
      called = (await named?.next())?.value?.rows ?? [];
    }
    yield ranked();
  }
  for await (const step of named ?? []) {
    called = step.rows;
    yield ranked();
  }
}
