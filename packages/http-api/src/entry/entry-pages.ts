import {
  type Entry,
  type EntryPage,
  type ListOptions,
  type QueryPage,
  type Replica,
  ReplicaError,
} from "@concordat/replica";
import type { Filter } from "../filter/filter.js";
import { indexedValueOf, spellingsOf } from "../filter/filter-plan.js";
import { decodeListCursor, encodeListCursor } from "./list-cursor.js";

/** A filter together with its compiled predicate. */
export interface FilterTest {
  readonly filter: Filter;
  readonly accepted: (entry: Entry) => boolean;
}

/** Reads one page of entries. Throws a `Problem` for invalid input. */
export type ReadPage = (options: { readonly limit: number; readonly after?: string }) => Promise<QueryPage>;

/** Pages through the entries that match the filter in UUID order, using an index if one applies. */
export const pagesByUuid =
  (replica: Replica, test: FilterTest | undefined): ReadPage =>
  async ({ limit, after }) => {
    const options = {
      limit,
      ...(after !== undefined && { after: decodeListCursor(after) }),
      ...(test && { filter: test.accepted }),
    };
    const { entries, next } = (await indexedPage(replica, test, options)) ?? (await replica.list(options));
    return { entries, next: next && encodeListCursor(next) };
  };

/** Reads a page from an index. Returns `undefined` if no index applies. */
const indexedPage = async (
  replica: Replica,
  test: FilterTest | undefined,
  options: ListOptions,
): Promise<EntryPage | undefined> => {
  const indexed = test && indexedValueOf(test.filter, replica.schema);
  if (indexed === undefined) return undefined;
  const { attribute, value } = indexed;
  const values = typeof value === "string" ? spellingsOf(value) : [value];
  try {
    const pages = await Promise.all(values.map((one) => replica.find({ ...options, attribute, value: one })));
    return merged(pages, options.limit);
  } catch (error) {
    // The schema changed or the index could not be built. A full scan gives the same result, only more slowly.
    if (error instanceof ReplicaError && error.code === "not_indexed") return undefined;
    throw error;
  }
};

/** Merges disjoint pages that start at the same cursor. */
const merged = (pages: readonly EntryPage[], limit = Number.POSITIVE_INFINITY): EntryPage => {
  const [only] = pages;
  if (only !== undefined && pages.length === 1) return only;
  const end = pages.flatMap(({ next }) => next ?? []).sort()[0];
  const all = pages.flatMap(({ entries }) => entries).sort((a, b) => (a.uuid < b.uuid ? -1 : 1));
  const reached = end === undefined ? all : all.filter(({ uuid }) => uuid <= end);
  const entries = reached.slice(0, limit);
  return { entries, next: entries.length < reached.length ? entries.at(-1)?.uuid : end };
};
