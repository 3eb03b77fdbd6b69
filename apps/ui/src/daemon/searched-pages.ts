import type { EntryJson } from "@concordat/http-api/json";
import type { DataApi, ListQuery } from "./data-api.js";

/** The entries that a query has found so far. */
export interface SearchedPage {
  readonly rows: readonly EntryJson[];
  /** The cursor of the next page. */
  readonly next: string | undefined;
  /** The number of entries that have been checked against the filter. */
  readonly searched: number;
  readonly isReading: boolean;
  readonly isIncomplete?: boolean;
  /** Set if the rows come from a search that tolerates typos. */
  readonly typos?: true | undefined;
}

const REQUEST_ENTRIES_MAX = 5_000;

/** Fetches entries until the page is full or no entries are left, and yields the results so far after each request. */
export async function* searchedPages(
  api: DataApi,
  { limit, cursor, ...query }: ListQuery,
  signal?: AbortSignal,
): AsyncGenerator<SearchedPage> {
  const rows = new Map<string, EntryJson>();
  let next = cursor;
  let searched = 0;
  let isIncomplete = false;
  do {
    const wanted = Math.min(limit - rows.size, REQUEST_ENTRIES_MAX);
    const page = await api.list({ ...query, limit: wanted, cursor: next }, signal);
    for (const entry of page.entries) rows.set(entry.uuid, entry);
    searched += page.searched ?? 0;
    next = page.next;
    isIncomplete ||= page.isIncomplete === true;
    const isReading = next !== undefined && rows.size < limit;
    yield { rows: [...rows.values()], next, searched, isReading, ...(isIncomplete && { isIncomplete }) };
  } while (next !== undefined && rows.size < limit);
}

/**
 * Like `searchedPages`, but tolerates typos if a search has no exact match. Exact and similar matches are never mixed,
 * so that an action on all matches for "Meier" does not include Maier.
 */
export async function* tolerantPages(
  api: DataApi,
  query: ListQuery,
  signal?: AbortSignal,
): AsyncGenerator<SearchedPage> {
  const { kind, search, filter, cursor } = query;
  if (search === undefined) return yield* searchedPages(api, query, signal);
  // A cursor does not say which of the two searches it belongs to.
  let isExact = cursor !== undefined && (await api.list({ kind, search, filter, limit: 1 }, signal)).entries.length > 0;
  if (cursor === undefined || isExact)
    for await (const page of searchedPages(api, query, signal)) {
      isExact ||= page.rows.length > 0;
      if (isExact || page.isReading) yield page;
    }
  if (isExact) return;
  for await (const page of searchedPages(api, { ...query, typos: true }, signal))
    yield page.rows.length > 0 ? { ...page, typos: true } : page;
}
