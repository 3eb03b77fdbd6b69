import type { Uuid } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import type { QueryPlan } from "../api/query.js";
import type { Replica } from "../api/replica.js";
import { entryTest } from "../filter/compile-filter.js";
import type { FilterCondition } from "../filter/filter-condition.js";
import { type ListOrder, pagingOf } from "../filter/list-order.js";
import { untypedEntry } from "../filter/named-values.js";
import { runFilter } from "../filter/run-filter.js";
import { nextOf, type OrderPosition, returnCursor } from "../query/order-position.js";
import { internalsOf } from "./internals-of.js";

/**
 * Query options for tools that do not have the application's schema.
 *
 * @internal
 */
export interface EntryListOptions extends ListOrder {
  /** Restricts the list to the entries of this declared kind. */
  readonly kind?: string | undefined;
  readonly condition?: FilterCondition | undefined;
  /** Whether to also return the total number of entries across all pages. */
  readonly total?: boolean | undefined;
  /** Whether to list the surviving entries of a database with holes. The caller must mark the result as incomplete. */
  readonly ignoresHoles?: boolean | undefined;
  /** Ends the scan, which then rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}

/** @internal */
export interface EntryList {
  readonly entries: readonly Entry[];
  /** The start of the next page: its cursor, and the UUID of the entry just before that page. */
  readonly next: { readonly cursor: string; readonly uuid: Uuid } | undefined;
  /** Returns the value of `next` for a page that ends with the entry at this index. */
  readonly nextAfter: (index: number) => EntryList["next"];
  /** The cursor that leads in the opposite direction, if the page was requested with a cursor. */
  readonly back?: string | undefined;
  /** The number of entries that were examined for this page. */
  readonly searched: number;
  readonly total: number | undefined;
}

/**
 * Returns a page of untyped entries.
 *
 * @throws ReplicaError `invalid_argument`, or `not_indexed` if the indexes could not be built.
 * @internal
 */
export const listEntries = (replica: Replica, options: EntryListOptions): Promise<EntryList> =>
  runFilter(internalsOf(replica).queries, options, async (query, constraints, of) => {
    const paging = pagingOf(options, constraints, of, query.search);
    const { matches, reached } = await query.page(paging);
    const isWhole = paging.after === undefined && reached === undefined;
    const nextAt = (position?: OrderPosition) => position && { cursor: nextOf(position, paging), uuid: position.uuid };
    return {
      entries: matches.map(({ entry }) => untypedEntry(entry)),
      next: nextAt(reached),
      nextAfter: (index) => nextAt(matches[index]?.position),
      back: paging.after && returnCursor(matches[0]?.position, paging.after, paging),
      searched: query.searched,
      total: !options.total ? undefined : isWhole ? matches.length : await query.count(paging),
    };
  });

/**
 * Returns the query plan that `listEntries` would currently use. It throws the same errors as `listEntries`.
 *
 * @internal
 */
export const explainEntries = (replica: Replica, options: EntryListOptions): Promise<QueryPlan> =>
  runFilter(internalsOf(replica).queries, options, (query, constraints, of) =>
    query.explain(pagingOf(options, constraints, of, query.search)),
  );

/**
 * Validates a condition, looks up the targets of its references, and returns a predicate for entries of any kind.
 *
 * @throws ReplicaError `invalid_argument`.
 * @internal
 */
export const entryMatcher = (replica: Replica, condition: FilterCondition): Promise<(entry: Entry) => boolean> =>
  runFilter(internalsOf(replica).queries, { condition, isTestedLater: true }, async (query, constraints) =>
    entryTest(query.condition ?? condition, constraints),
  );
