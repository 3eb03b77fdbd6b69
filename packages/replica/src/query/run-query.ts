import type { Uuid, Value } from "@concordat/crdt";
import { compareKeys } from "@concordat/storage";
import type { Entry } from "../api/entry.js";
import { isRangeExact } from "../constraint/ordered-value.js";
import { entryKey, uuidAtEnd } from "../database/key-space.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { positionInResult, rowRejection } from "./matching.js";
import { compareInOrder, type OrderPosition } from "./order-position.js";
import type { ParsedQuery } from "./parsed-query.js";
import type { ParsedCondition } from "./parsed-where.js";
import { type ChosenPlan, planQuery } from "./plan-query.js";
import { type QueryContext, storedRowsOf } from "./query-context.js";
import { scanMatches } from "./scan-matches.js";
import { type Candidate, candidatePages, isEmpty } from "./sorted-source.js";

/** The maximum number of entries that are read at once. The first read is sized to the page. */
const READ_TOGETHER = 256;

export interface Match {
  readonly entry: Entry;
  readonly position: OrderPosition;
}

export interface MatchPage {
  readonly matches: readonly Match[];
  /** The position after which the next page starts, or `undefined` on the last page. */
  readonly reached: OrderPosition | undefined;
}

/** An entry of a kind, with the related entries that the query includes. */
export interface IncludingEntry extends Entry {
  readonly included: Readonly<Record<string, Entry | readonly Entry[] | undefined>>;
}

/** Returns the UUIDs that the attributes `names` of an entry refer to. */
export const includedOf = ({ attributes }: Entry, names: readonly string[]): Uuid[] =>
  names.flatMap((name) => (attributes[name] ?? []) as Value as Uuid | Uuid[]);

/**
 * Returns one page of matches. The page is full unless there are no more matches, or `query.filter` rejects very many
 * entries.
 */
export const runQuery = async (context: QueryContext, query: ParsedQuery): Promise<MatchPage> => {
  const plan = await planQuery(context.database, context.snapshot, query);
  if (plan.kind === "sort") return bestMatches(context, query);
  if (plan.kind === "gathered") return sortedAmong(context, [plan.candidates], query);
  const page = await followSource(context, plan, query);
  const irregular = plan.way?.compound?.irregular;
  if (irregular === undefined) return page;
  if (await isEmpty(irregular, context.snapshot)) return page;
  const others = await sortedAmong(context, candidatePages(irregular, context.snapshot, READ_TOGETHER), query);
  return others.matches.length === 0 ? page : mergePages(page, others, query);
};

/** Merges two pages of the same query. They may have entries in common. */
export const mergePages = (one: MatchPage, other: MatchPage, query: ParsedQuery): MatchPage => {
  const compare = (left: OrderPosition, right: OrderPosition): number => compareInOrder(left, right, query.reverse);
  const [end] = [one.reached ?? [], other.reached ?? []].flat().sort(compare);
  const all = new Map([...one.matches, ...other.matches].map((match) => [match.entry.uuid, match]));
  // Matches beyond the end of this page belong to the next page.
  const here = [...all.values()].filter(({ position }) => end === undefined || compare(position, end) <= 0);
  const { matches, reached } = sorted(here, query, query.limit ?? Number.POSITIVE_INFINITY);
  return { matches, reached: reached ?? end };
};

const followSource = async (
  context: QueryContext,
  { way, source, gather }: ChosenPlan & { readonly kind: "follow" },
  query: ParsedQuery,
): Promise<MatchPage> => {
  const { limit = Number.POSITIVE_INFINITY } = query;
  const matches: Match[] = [];
  let reached = query.after;
  let [rejected, lookedAt, gatheredAt] = [0, 0, REPLICA_LIMITS.gatheredEntriesMax];
  // Read some extra candidates, because not all will match and a second read costs more than a few rows.
  const first = query.conditions.length === (way?.compound ? way.answered.length : 0) ? limit : 1.5 * limit;
  for (let rowsMax = Math.min(Math.ceil(first), READ_TOGETHER); ; ) {
    // One extra candidate reveals whether there is another page.
    const page = await source(context.snapshot, reached, query.reverse, rowsMax + 1);
    const { candidates, more } = page;
    const taken = candidates.slice(0, rowsMax);
    const { met, skipped } = await matchesAmong(context, taken, query, way?.answered);
    const accepted = acceptedBy(query, met);
    const remaining = limit - matches.length;
    matches.push(...accepted.slice(0, remaining));
    if (accepted.length > remaining) return { matches, reached: matches.at(-1)?.position };
    rejected += (page.skipped ?? 0) + skipped + met.length - accepted.length;
    const last = taken.at(-1);
    if (last === undefined || (!more && taken.length === candidates.length)) return { matches, reached: undefined };
    reached = { value: query.orderBy === undefined ? undefined : last.value, uuid: uuidAtEnd(last.key) };
    if (matches.length === limit || (query.mayEndEarly && rejected >= REPLICA_LIMITS.refusedEntriesMax))
      return { matches, reached };
    lookedAt += taken.length;
    // Estimate the candidates needed to fill the page from the match rate so far, and add a quarter.
    const needed = Math.ceil((1.25 * (limit - matches.length) * lookedAt) / Math.max(matches.length, 1));
    rowsMax = Math.min(needed, 2 * rowsMax, READ_TOGETHER);
    if (lookedAt - matches.length < 2 * gatheredAt) continue;
    // Walking this index has become expensive. Switch to sorting the candidates of another condition if there are few
    // enough.
    gatheredAt *= 2;
    const few = await gather?.(gatheredAt);
    if (few) return sortedAmong(context, [few], query);
  }
};

/**
 * Returns the candidates that meet the conditions, in order, with one read. `skipped` counts those that the search has
 * already rejected.
 */
const matchesAmong = async (
  context: QueryContext,
  candidates: readonly Candidate[],
  query: ParsedQuery,
  answered: readonly string[] = [],
): Promise<{ readonly met: Match[]; readonly skipped: number }> => {
  // Nearly all candidates meet the conditions that the index has answered, so it does not pay to test those twice.
  const isOpen = ({ attribute }: ParsedCondition): boolean => !answered.includes(attribute);
  const failsCondition = rowRejection(query, query.conditions.filter(isOpen));
  let skipped = 0;
  const left = (await storedRowsOf(context, candidates)).map((row) => {
    if (row === undefined || failsCondition?.(row)) return undefined;
    if (!query.rejectsRow?.(row)) return row;
    skipped += 1;
    return undefined;
  });
  const views = await context.viewsOf(left, query.of);
  const ordering = query.conditions.find(({ attribute }) => attribute === query.orderBy);
  const isExact = ordering === undefined || isRangeExact(ordering);
  const matches: Match[] = [];
  for (const [at, { value }] of candidates.entries()) {
    const entry = views[at];
    const position = entry && positionInResult(entry, query, isExact ? value : undefined);
    if (entry === undefined || position === undefined || context.isReplaced?.(entry.uuid)) continue;
    // The index lists an entry under each of its values, but the entry may appear in the result only once.
    const isAtPosition =
      value === position.value || !value || !position.value || compareKeys(value, position.value) === 0;
    if (isAtPosition) matches.push({ entry, position });
  }
  return { met: matches, skipped };
};

/** Returns the `entries` that match a query. Each must come from `listedView`. */
export const matchesIn = (entries: readonly (Entry | undefined)[], query: ParsedQuery): readonly Match[] => {
  const all = entries.map((entry) => ({ entry, position: entry && positionInResult(entry, query) }));
  const met = all.filter((one): one is Match => one.position !== undefined);
  return acceptedBy(query, met);
};

const acceptedBy = ({ filter }: ParsedQuery, matches: readonly Match[]): readonly Match[] =>
  filter ? matches.filter(({ entry }) => filter(entry)) : matches;

/** Reads all candidates, and returns one sorted page of the matches. */
const sortedAmong = async (
  context: QueryContext,
  pages: AsyncIterable<readonly Candidate[]> | Iterable<readonly Candidate[]>,
  query: ParsedQuery,
): Promise<MatchPage> => {
  const best = new BestPositions<Match>(query);
  for await (const candidates of pages)
    for (let start = 0; start < candidates.length; start += READ_TOGETHER) {
      const some = candidates.slice(start, start + READ_TOGETHER).map(({ key }) => ({ value: undefined, key }));
      for (const match of acceptedBy(query, (await matchesAmong(context, some, query)).met)) best.add(match);
    }
  return best.page();
};

/** Sorts without an index. Scans only the values that decide the order, and then reads the entries of the page. */
const bestMatches = async (context: QueryContext, query: ParsedQuery): Promise<MatchPage> => {
  const best = new BestPositions<{ readonly position: OrderPosition }>(query);
  const conditions = query.conditions.filter(({ attribute }) => attribute === query.orderBy);
  const ordering = { ...query, conditions, tests: [] };
  await scanMatches(context, query, [query.orderBy as string], {
    add: (attributes, key) => {
      const position = positionInResult({ attributes, uuid: uuidAtEnd(key) }, ordering);
      if (position) best.add({ position });
    },
  });
  const { matches: positions, reached } = best.page();
  const matches: Match[] = [];
  for (let start = 0; start < positions.length; start += READ_TOGETHER) {
    const some = positions.slice(start, start + READ_TOGETHER);
    const rows = await context.snapshot.getMany(some.map(({ position }) => entryKey(position.uuid)));
    for (const [at, entry] of (await context.viewsOf(rows, query.of)).entries())
      if (entry) matches.push({ entry, position: some[at]?.position as OrderPosition });
  }
  return { matches, reached };
};

/** Collects one page from matches that arrive in any order. Holds at most about twice as many as the page has. */
class BestPositions<T extends { readonly position: OrderPosition }> {
  #kept: T[] = [];
  /** Once enough matches are known, one after this position cannot be on the page. */
  #last: OrderPosition | undefined;
  readonly #limit: number;

  constructor(private readonly query: ParsedQuery) {
    this.#limit = query.limit ?? Number.POSITIVE_INFINITY;
  }

  add(match: T): void {
    if (this.#last && compareInOrder(match.position, this.#last, this.query.reverse) > 0) return;
    if (this.#kept.push(match) <= 2 * (this.#limit + 1)) return;
    // One extra match reveals whether there is another page.
    const { matches, reached } = sorted(this.#kept, this.query, this.#limit + 1);
    this.#kept = matches;
    this.#last = reached ?? this.#last;
  }

  page(): { readonly matches: T[]; readonly reached: OrderPosition | undefined } {
    return sorted(this.#kept, this.query, this.#limit);
  }
}

/** Returns a page of a completely read result. */
const sorted = <T extends { readonly position: OrderPosition }>(
  matches: readonly T[],
  { after, reverse }: ParsedQuery,
  limit: number,
): { readonly matches: T[]; readonly reached: OrderPosition | undefined } => {
  const behind = matches
    .filter(({ position }) => after === undefined || compareInOrder(position, after, reverse) > 0)
    .sort((left, right) => compareInOrder(left.position, right.position, reverse));
  const page = behind.slice(0, limit);
  return { matches: page, reached: page.length < behind.length ? page.at(-1)?.position : undefined };
};
