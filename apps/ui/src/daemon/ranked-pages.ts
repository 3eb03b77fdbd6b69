import type { EntryJson } from "@concordat/http-api/json";
import { KIND } from "../model/data/columns.js";
import { conditionFor, joined } from "../model/data/conditions.js";
import type { DataApi, ListQuery } from "./data-api.js";
import { type SearchedPage, searchedPages } from "./searched-pages.js";

/** A value that more entries have is a category rather than a code. */
const EXACT_MAX = 3;

/**
 * Like `searchedPages`, but starts the first page with the entries in which a string is exactly the search text. Such
 * an entry is also listed at its place on a later page.
 */
export async function* rankedPages(api: DataApi, query: ListQuery, signal: AbortSignal): AsyncGenerator<SearchedPage> {
  const { search, cursor } = query;
  if (search === undefined || cursor !== undefined) return yield* searchedPages(api, query, signal);
  const isExact = ({ attributes }: EntryJson): boolean =>
    Object.values(attributes).some(
      (value) => typeof value === "string" && value.toLowerCase() === search.toLowerCase(),
    );
  for await (const page of searchedPages(api, query, signal)) {
    const listed = page.rows.filter(isExact);
    const mayComeLater = listed.length === 0 && page.next !== undefined && !page.isReading;
    const exact = mayComeLater ? await findExact(api, { ...query, search }, page.rows, signal) : listed;
    yield { ...page, rows: [...new Set([...exact, ...page.rows])] };
  }
}

/** Looks up the search text in the attributes in which the first matches contain that text. */
const findExact = async (
  api: DataApi,
  { kind, search, filter }: ListQuery & { readonly search: string },
  matches: readonly EntryJson[],
  signal: AbortSignal,
): Promise<readonly EntryJson[]> => {
  const names = matches.flatMap(({ attributes }) =>
    Object.entries(attributes).flatMap(([name, value]) =>
      name !== KIND && typeof value === "string" && value.includes(search) ? name : [],
    ),
  );
  if (names.length === 0) return [];
  const anyName = [...new Set(names)].map((name) => conditionFor(name, search)).join(" or ");
  // The node rejects the filter if one of the strings is a date or a reference. The sort order then stays as it is.
  const page = await api
    .list({ kind, filter: joined(filter, anyName), limit: EXACT_MAX }, signal)
    .catch(() => undefined);
  return page && page.next === undefined ? page.entries : [];
};
