import type { EntryKind } from "../api/entry-kinds.js";
import type { Constraints } from "../database/constraint-index.js";
import type { Queries } from "../query/queries.js";
import { type QueryContext, readingEntries } from "../query/query-context.js";
import { type FilterCondition, leavesOf } from "./filter-condition.js";
import { FilteredQuery } from "./filtered-query.js";
import { checkCondition } from "./resolve-filter.js";

export interface FilterOptions {
  readonly kind?: string | undefined;
  readonly condition?: FilterCondition | undefined;
  readonly orderBy?: readonly unknown[] | undefined;
}

/**
 * Opens a filter on a snapshot of the latest commit, and passes it to `read`.
 *
 * @throws ReplicaError `invalid_argument`, or `not_indexed` if the indexes could not be built.
 */
export const runFilter = async <T>(
  queries: Queries,
  { kind, condition, orderBy = [] }: FilterOptions,
  read: (query: FilteredQuery, constraints: Constraints, of: EntryKind | undefined) => Promise<T>,
): Promise<T> => {
  const run = async (context: QueryContext, hasIndexes: boolean): Promise<T> => {
    const { constraints } = context.database.index;
    const of = kind === undefined ? undefined : constraints.declared.byName.get(kind);
    if (condition) checkCondition(condition, constraints, of);
    return read(await FilteredQuery.open(context, of, condition, hasIndexes), constraints, of);
  };
  // Listing all entries needs no index, so it still works while the indexes are broken or being rebuilt.
  const needsIndexes =
    kind !== undefined || orderBy.length > 0 || leavesOf(condition).some((leaf) => leaf.kind === "reference");
  if (needsIndexes || queries.database.index.rows === "whole") return queries.byIndex((context) => run(context, true));
  return queries.current((database) => readingEntries(database, (context) => run(context, false)));
};
