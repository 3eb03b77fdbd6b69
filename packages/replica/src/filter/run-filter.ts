import type { EntryKind } from "../api/entry-kinds.js";
import type { SortKey } from "../api/query.js";
import type { Constraints } from "../database/constraint-index.js";
import type { Queries } from "../query/queries.js";
import { endedBy, type QueryContext, readingEntries } from "../query/query-context.js";
import { valuelessNameError } from "../query/valueless-name.js";
import { type FilterCondition, leavesOf } from "./filter-condition.js";
import { FilteredQuery } from "./filtered-query.js";
import { expectKnownNames } from "./known-names.js";
import { checkCondition, selectedKinds } from "./resolve-filter.js";
import { StoredTypes } from "./stored-types.js";

export interface FilterOptions {
  readonly kind?: string | undefined;
  readonly condition?: FilterCondition | undefined;
  readonly orderBy?: readonly SortKey[] | undefined;
  /** The names that totals are grouped by or computed of. */
  readonly names?: readonly string[];
  readonly ignoresHoles?: boolean | undefined;
  /** Whether the caller applies the filter only after `read`. Its operands must then be checked in advance. */
  readonly isTestedLater?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Opens a filter on a snapshot of the latest commit, and passes it to `read`.
 *
 * @throws ReplicaError `invalid_argument`, or `not_indexed` if the indexes could not be built.
 */
export const runFilter = async <T>(
  queries: Queries,
  { kind, condition, orderBy = [], names = [], ignoresHoles, isTestedLater, signal }: FilterOptions,
  read: (
    query: FilteredQuery,
    constraints: Constraints,
    of: EntryKind | undefined,
    context: QueryContext,
  ) => Promise<T>,
): Promise<T> => {
  const run = async (given: QueryContext, hasIndexes: boolean): Promise<T> => {
    const context = endedBy(signal, given);
    const { constraints } = context.database.index;
    const of = kind === undefined ? undefined : constraints.declared.byName.get(kind);
    if (condition) checkCondition(condition, constraints, of);
    await expectKnownNames(context, queries.nameScope, condition, of, names);
    for (const name of [...names, ...orderBy.flatMap((key) => ("attribute" in key ? key.attribute : []))]) {
      const error = valuelessNameError(name, constraints.schema, selectedKinds(condition, constraints, of));
      const withValue = error && (await FilteredQuery.open(context, of, { kind: "present", name }, false));
      if (await withValue?.isEmpty()) throw error;
    }
    const types = new StoredTypes(context, condition, of);
    const query = await FilteredQuery.open(context, of, types.condition, hasIndexes);
    if (isTestedLater && types.isNeeded) await query.scan([], { add: () => undefined });
    const result = await read(query, constraints, of, context);
    await types.expectSuitable();
    return result;
  };
  // Listing all entries needs no index, so it still works while the indexes are broken or being rebuilt.
  const needsIndexes =
    kind !== undefined || orderBy.length > 0 || leavesOf(condition).some((leaf) => leaf.kind === "reference");
  if (needsIndexes || queries.database.index.rows === "whole")
    return queries.byIndex((context) => run(context, true), ignoresHoles);
  return queries.current(
    (database) => readingEntries(database, (context) => run(context, false), ignoresHoles),
    ignoresHoles,
  );
};
