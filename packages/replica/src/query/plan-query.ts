import { elementKey, UUID_BYTES } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import type { QueryPlan } from "../api/query.js";
import type { Database } from "../database/database.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { expectIndexed, keyWay, orderedWay, sourceOfAll, type Way, waysOf } from "./candidates.js";
import { answersAll, compoundWays } from "./compound-way.js";
import { attributesOfOrder } from "./parsed-order.js";
import type { ParsedQuery } from "./parsed-query.js";
import { namesOfWhere } from "./parsed-where.js";
import { planScan } from "./plan-scan.js";
import { type Candidate, type CandidatePage, type CandidateSource, listSource, positionOf } from "./sorted-source.js";
import { suggestedIndex } from "./suggested-index.js";

/** Reads candidates in the order of the first sort key until the page is full. */
export interface FollowPlan {
  readonly kind: "follow";
  /** `undefined` for a scan of all entries. */
  readonly way: Way | undefined;
  readonly source: CandidateSource;
  /** Returns all candidates of another index, if there are at most `most`. */
  readonly gather?: (most: number) => Promise<readonly Candidate[] | undefined>;
}

/** How a page of a query is read. */
export type ChosenPlan =
  | FollowPlan
  /** Reads a few candidates, and sorts them. */
  | { readonly kind: "gathered"; readonly way: Way; readonly candidates: readonly Candidate[] }
  /** Scans all matches and keeps the best, because no index has the order. */
  | { readonly kind: "sort" };

/**
 * Follows the requested order, or sorts the entries of another condition if those are few.
 *
 * @throws ReplicaError `not_indexed`.
 */
export const planQuery = async (database: Database, snapshot: Snapshot, query: ParsedQuery): Promise<ChosenPlan> => {
  const { conditions, orderBy } = query;
  const { index } = database;
  if (query.keys[0]?.read) return { kind: "sort" };
  const byKey = orderBy === undefined ? keyWay(index, query) : undefined;
  if (byKey) return following(byKey);
  const compounds = compoundWays(index.constraints, query, orderBy);
  const compound = compounds.find(({ isInOrder }) => isInOrder);
  // No other index can do better than one that has the order and answers every condition.
  if (compound && answersAll(compound, query) && conditions.some(({ attribute }) => attribute !== orderBy))
    return following(compound);
  const single = orderBy === undefined ? undefined : orderedWay(index, query, orderBy);
  const inOrder = compound && compound.answered.length > (single?.answered.length ?? -1) ? compound : single;
  if (orderBy !== undefined && inOrder === undefined) return { kind: "sort" };

  const singles = waysOf(index, query).filter((way) => way.index !== orderBy);
  const unordered = compounds.filter(({ isInOrder }) => !isInOrder);
  const candidates = [...unordered.filter(({ answered }) => answered.length > 1), ...singles, ...unordered];
  const ways = inOrder ? [inOrder] : [];
  // A way whose conditions an earlier one also answers cannot have fewer candidates.
  for (const way of candidates)
    if (way.answered.length > 0 && !ways.some(({ answered }) => way.answered.every((name) => answered.includes(name))))
      ways.push(way);
  const [first, ...rest] = ways;
  if (first === undefined) {
    expectIndexed(database, query);
    return { kind: "follow", way: undefined, source: await sourceOfAll(database, snapshot, query) };
  }
  if (!inOrder && ways.some(({ isRange }) => isRange)) return planRangesByUuid(database, snapshot, query, ways);
  if (rest.length === 0) return following(first);
  const hasAllEntries = first.answered.length === 0 && conditions.length <= singles.length;
  const fewest = await fewestOf(snapshot, hasAllEntries ? rest : ways, REPLICA_LIMITS.gatheredEntriesMax);
  if (fewest === undefined)
    return { ...following(first), gather: async (most) => (await fewestOf(snapshot, rest, most))?.candidates };
  return inOrder && fewest.way !== inOrder ? { kind: "gathered", ...fewest } : following(fewest.way);
};

/**
 * Plans a query that is sorted by UUID, although an index serves one of its ranges. The keys of a narrow range are read
 * and sorted. The matches of a wide range are so frequent that a walk in UUID order soon fills the page.
 */
const planRangesByUuid = async (
  database: Database,
  snapshot: Snapshot,
  query: ParsedQuery,
  ways: readonly Way[],
): Promise<FollowPlan> => {
  const gather = async (most: number) => (await fewestOf(snapshot, ways, most))?.candidates;
  const fewest = await fewestOf(snapshot, ways, SORTED_KEYS_MAX);
  if (fewest) return following({ ...fewest.way, source: listSource(fewest.candidates.map(({ key }) => key)) });
  const way = ways.find(({ isRange }) => !isRange);
  return { kind: "follow", way, source: way?.source ?? (await sourceOfAll(database, snapshot, query)), gather };
};

/** Sorting keys reads no entries, so it pays off for more candidates than sorting entries does. */
const SORTED_KEYS_MAX = 8 * REPLICA_LIMITS.gatheredEntriesMax;

const following = (way: Way) => ({ kind: "follow", way, source: way.source }) as const;

/**
 * Describes the plan by which a query would run now.
 *
 * @param isScan whether the query reads all matches in any order, instead of a page.
 * @throws ReplicaError `not_indexed`.
 */
export const explainQuery = async (
  database: Database,
  snapshot: Snapshot,
  query: ParsedQuery,
  isScan: boolean,
): Promise<QueryPlan> => {
  const orderBy = (!isScan && query.orderBy) || "uuid";
  const chosen = isScan ? undefined : await planQuery(database, snapshot, query);
  const { way } =
    chosen && chosen.kind !== "sort" ? chosen : await planScan(database, snapshot, query, attributesOfOrder(query));
  const names = namesOfWhere(query);
  const plan: QueryPlan = {
    index: way?.index,
    ...(way?.compound && { indexWith: way.compound.attributes.slice(1) }),
    answered: names.filter((name) => way?.answered.includes(name)),
    tried: names.filter((name) => !way?.answered.includes(name)),
    orderBy,
    ...(query.keys.length > 1 && { thenBy: query.keys.slice(1).map(({ name }) => name) }),
    sorts: chosen !== undefined && chosen.kind !== "follow",
  };
  const suggested = suggestedIndex(query, plan);
  return suggested ? { ...plan, suggestedIndex: suggested } : plan;
};

interface Gathered {
  readonly way: Way;
  readonly candidates: readonly Candidate[];
}

/** Returns the way with the fewest candidates, or `undefined` if each has more than `most`. */
const fewestOf = async (snapshot: Snapshot, ways: readonly Way[], most: number): Promise<Gathered | undefined> => {
  let best: Gathered | undefined;
  for (const way of ways) {
    if (way.size && (await way.size(snapshot)) > most) continue;
    const sources = way.compound ? [way.compound.source, way.compound.irregular] : [way.source];
    const pages = await Promise.all(sources.map((source) => firstOf(source, snapshot, most)));
    const candidates = pages.flatMap((page) => page.candidates);
    const isFewer = best === undefined || candidates.length < best.candidates.length;
    if (isFewer && !pages.some(({ more }) => more)) best = { way, candidates };
  }
  return best && { way: best.way, candidates: eachOnce(best.candidates) };
};

/** Reads up to `most` candidates. A store may return fewer rows at once than it is asked for. */
const firstOf = async (source: CandidateSource, snapshot: Snapshot, most: number): Promise<CandidatePage> => {
  const candidates: Candidate[] = [];
  for (;;) {
    const last = candidates.at(-1);
    const page = await source(snapshot, last && positionOf(last), false, most - candidates.length);
    for (const candidate of page.candidates) candidates.push(candidate);
    if (!page.more || candidates.length >= most) return { candidates, more: page.more };
  }
};

/** An index lists an entry once for each of its values. */
const eachOnce = (candidates: readonly Candidate[]): Candidate[] => {
  const keys = new Map(candidates.map(({ key }) => [elementKey(key.subarray(-UUID_BYTES)), key]));
  return [...keys.values()].map((key) => ({ value: undefined, key }));
};
