import type { Attributes } from "./api/entry.js";
import type { EntryKind } from "./api/entry-kinds.js";
import type { Where } from "./api/query.js";
import type { Replica } from "./api/replica.js";
import { ReplicaError } from "./api/replica-error.js";
import type { Schema } from "./api/schema.js";
import { compareGroups, type Group, GroupTotals } from "./query/group-totals.js";
import type { ParsedQuery } from "./query/parsed-query.js";
import type { Queries } from "./query/queries.js";
import { type GroupingOptions, groupingOf } from "./query/totals-query.js";
import type { ReplicaHandle } from "./replica-handle.js";
import { attributesByKind } from "./tool-calls.js";
import { isOfKind } from "./view/kind-view.js";

/**
 * The options of `totalsOfEntries`.
 *
 * @internal
 */
export interface EntryTotalsOptions {
  /** Restricts the totals to the entries of this declared kind. */
  readonly kind?: string | undefined;
  /** The attribute to aggregate. */
  readonly of?: string | undefined;
  readonly by: readonly GroupingOptions[];
  /** Selects the entries. By default, all entries count. */
  readonly filter?:
    | {
        readonly accepts: (attributes: Attributes) => boolean;
        /** The attributes that `accepts` reads, or `undefined` if it may read any. */
        readonly names: readonly string[] | undefined;
        /** Returns conditions that every accepted entry meets, so that an index can find the candidates. */
        readonly impliedWhere: (schema: Schema, isOfKind: boolean) => Where;
      }
    | undefined;
  /** The maximum number of groups. */
  readonly groupsMax: number;
}

/**
 * Computes totals over the attributes that `attributesByKind` returns, for tools that do not know the application's
 * schema. It reads one snapshot in one pass, and uses indexes where they give the same result. The groups are sorted by
 * their values.
 *
 * @throws ReplicaError `invalid_argument` for too many groups, an unknown time zone, or a period of a value that is not
 * a date.
 * @internal
 */
export const totalsOfEntries = async (replica: Replica, options: EntryTotalsOptions): Promise<readonly Group[]> => {
  const { kinds = {}, queries } = replica as Partial<ReplicaHandle>;
  const { filter, groupsMax, of } = options;
  const kind = options.kind === undefined ? undefined : kinds[options.kind]?.kind;
  const by = options.by.map(groupingOf);
  const createTotals = (): GroupTotals => new GroupTotals(of, by, groupsMax);

  const names = namesRead(options);
  const isQueryable =
    queries &&
    names &&
    (kind ? await isConvertedByKind(queries, kind, names) : !Object.keys(kinds).length || !names.length);
  const queried = isQueryable ? await byQuery(queries, kind, names, filter, createTotals) : undefined;
  return [...(queried ?? (await byFullScan(replica, kind, filter, createTotals()))).all].sort(compareGroups);
};

type Filter = EntryTotalsOptions["filter"];

const namesRead = ({ by, filter, of }: EntryTotalsOptions): readonly string[] | undefined => {
  const filtered = filter ? filter.names : [];
  return (
    filtered && [...new Set([...filtered, ...by.map(({ attribute }) => attribute), ...(of === undefined ? [] : [of])])]
  );
};

/** Tools also see undeclared attributes and values of the wrong type, which a query of the kind omits. */
const isConvertedByKind = async (queries: Queries, kind: EntryKind, names: readonly string[]): Promise<boolean> =>
  names.every((name) => kind.attributes.has(name)) && (names.length === 0 || !(await queries.mayHaveInvalid()));

/** Returns `undefined` if the indexes cannot be used at the moment. */
const byQuery = async (
  queries: Queries,
  kind: EntryKind | undefined,
  names: readonly string[],
  filter: Filter,
  createTotals: () => GroupTotals,
): Promise<GroupTotals | undefined> => {
  try {
    if (filter === undefined) return await queries.scan(queries.parsed({}, kind), names, createTotals);
    const { totals } = await queries.scan(narrowed(queries, kind, filter), names, () => {
      const totals = createTotals();
      return { totals, add: (attributes: Attributes) => filter.accepts(attributes) && totals.add(attributes) };
    });
    return totals;
  } catch (error) {
    if (error instanceof ReplicaError && error.code === "not_indexed") return undefined;
    throw error;
  }
};

const narrowed = (queries: Queries, kind: EntryKind | undefined, filter: NonNullable<Filter>): ParsedQuery => {
  try {
    const where = filter.impliedWhere((kind ?? queries.constraints).schema, kind !== undefined);
    return queries.parsed({ where }, kind);
  } catch (error) {
    // A filter may compare with a value of the wrong type, which `where` rejects.
    if (error instanceof ReplicaError) return queries.parsed({}, kind);
    throw error;
  }
};

const byFullScan = async (
  replica: Replica,
  kind: EntryKind | undefined,
  filter: Filter,
  totals: GroupTotals,
): Promise<GroupTotals> => {
  const visible = attributesByKind(replica);
  for await (const entry of replica.entries()) {
    if (kind && !isOfKind(entry, kind)) continue;
    const attributes = visible(entry);
    if (filter?.accepts(attributes) ?? true) totals.add(attributes);
  }
  return totals;
};
