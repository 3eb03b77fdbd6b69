import { PlainValues, readValue } from "@concordat/protocol";
import { compareKeys } from "@concordat/storage";
import { isRangeExact } from "../constraint/ordered-value.js";
import { RECORD_OFFSET } from "../database/rows.js";
import { inOneBuffer } from "../read/one-buffer.js";
import { actualValue } from "../view/kind-view.js";
import { BestPositions, type Match, type MatchPage } from "./match-page.js";
import { conditionOn, isMetByNone, meets, positionInResult, sortValue } from "./matching.js";
import { isMissing } from "./order-position.js";
import type { ParsedCondition } from "./parsed-condition.js";
import type { ParsedQuery } from "./parsed-query.js";
import { type QueryContext, storedRowsOf } from "./query-context.js";
import { rowProjection } from "./row-projection.js";
import { rowRejectionOf } from "./row-rejection.js";
import type { Candidate } from "./sorted-source.js";

/** The maximum number of entries that are read at once. The size of the first read depends on the page size. */
export const READ_TOGETHER = 256;

/**
 * Loads the candidates in a single read, and returns the matching candidates in the same order. `bytes` is the
 * stored size of the matches.
 */
export const matchesAmong = async (
  context: QueryContext,
  candidates: readonly Candidate[],
  query: ParsedQuery,
  answered: readonly string[] = [],
): Promise<{ readonly accepted: readonly Match[]; readonly bytes: number }> => {
  // Nearly all candidates meet the conditions that the index lookup has already applied, so leave those conditions out
  // of the quick test.
  const isOpen = ({ attribute }: ParsedCondition): boolean => !answered.includes(attribute);
  const failsCondition = rowRejection(query, query.conditions.filter(isOpen));
  const rejectsRow = rowRejectionOf(query);
  let bytes = 0;
  const left = (await storedRowsOf(context, candidates)).map((row) =>
    row === undefined || failsCondition?.(row) || rejectsRow?.(row) ? undefined : row,
  );
  const views = await context.viewsOf(left, query.of);
  const ordering = query.conditions.find(({ attribute }) => attribute === query.orderBy);
  const isExact = ordering === undefined || isRangeExact(ordering);
  const accepted: Match[] = [];
  for (let at = 0; at < candidates.length; at += 1) {
    const { value } = candidates[at] as Candidate;
    const entry = views[at];
    const position = entry && positionInResult(entry, query, isExact ? value : undefined);
    if (entry === undefined || position === undefined || context.isReplaced?.(entry.uuid)) continue;
    // The index lists an entry under each of its values, but the entry may appear in the result only once.
    if (value && position.value && compareKeys(value, position.value) !== 0) continue;
    if (query.filter && !query.filter(entry)) continue;
    accepted.push({ entry, position });
    bytes += left[at]?.length ?? 0;
  }
  return { accepted, bytes };
};

/** Reads all candidates, and returns one sorted page of the matches. */
export const sortedAmong = async (
  context: QueryContext,
  pages: AsyncIterable<readonly Candidate[]> | Iterable<readonly Candidate[]>,
  query: ParsedQuery,
): Promise<MatchPage> => {
  const best = new BestPositions<Match>(query);
  const add = async (candidates: readonly Candidate[]): Promise<void> => {
    for (const match of (await matchesAmong(context, candidates, query)).accepted) best.add(match);
  };
  const { limit = Number.POSITIVE_INFINITY } = query;
  for await (const candidates of pages)
    for (let start = 0; start < candidates.length; start += READ_TOGETHER) {
      const some = candidates.slice(start, start + READ_TOGETHER).map(({ key }) => ({ value: undefined, key }));
      await (candidates.length > 2 * limit ? addBestFirst(context, some, query, best, add) : add(some));
    }
  return best.page();
};

/** A candidate with its row, and the encoded value of the first sort key. */
interface RankedCandidate extends Candidate {
  readonly rank: Uint8Array;
}

/**
 * Calls `add` for each candidate that may belong on the page. It decodes only each candidate's first sort key, and then
 * visits the candidates in that order until the page is full. Most entries are therefore never fully decoded.
 */
const addBestFirst = async (
  context: QueryContext,
  candidates: readonly Candidate[],
  query: ParsedQuery,
  best: BestPositions<Match>,
  add: (candidates: readonly Candidate[]) => Promise<void>,
): Promise<void> => {
  const { after, conditions, keys, limit = Number.POSITIVE_INFINITY, of } = query;
  const [first] = keys;
  if (first === undefined || first.read) return add(candidates);
  const project = rowProjection(context.database.index.constraints, of, [first.name]);
  const condition = conditionOn(first, conditions);
  const compare = (left: Uint8Array, right: Uint8Array): number =>
    compareKeys(left, right) * ((isMissing(left) || isMissing(right) ? query.isBackward : first.reverse) ? -1 : 1);
  let end = best.end()?.value;
  const isBeforeEnd = (rank: Uint8Array): boolean => end === undefined || compare(rank, end) <= 0;
  const [ranked, unranked]: [RankedCandidate[], Candidate[]] = [[], []];
  for (const [at, stored] of (await storedRowsOf(context, candidates)).entries()) {
    const attributes = stored && project(stored);
    if (stored === undefined || attributes === "other-kind") continue;
    const { key } = candidates[at] as Candidate;
    const rank = attributes && sortValue(actualValue(attributes, first.name), first, condition);
    if (rank === undefined) unranked.push({ value: undefined, key, stored });
    else if (isBeforeEnd(rank) && (after?.value === undefined || compare(rank, after.value) >= 0))
      ranked.push({ value: undefined, key, stored, rank });
  }
  if (unranked.length > 0) await add(unranked);
  ranked.sort((left, right) => compare(left.rank, right.rank));
  for (let [start, count] = [0, limit + 1]; ; start += count, count *= 2) {
    const next = ranked.slice(start, start + count).filter(({ rank }) => isBeforeEnd(rank));
    if (next.length === 0) return;
    await add(next);
    end = best.end()?.value;
  }
};

/**
 * Creates a quick test that rules out an entry from its stored row, by decoding only the queried attributes. Most
 * scanned entries do not match, and fully decoding an entry takes ten times as long. Returns `undefined` if no
 * condition can be tested this way.
 */
const rowRejection = (
  { of, orderBy }: ParsedQuery,
  conditions: readonly ParsedCondition[],
): ((row: Uint8Array) => boolean) | undefined => {
  if (conditions.length === 0) return undefined;
  const asked = new Map(
    conditions.flatMap((condition) => {
      const { attribute } = condition;
      const { stored = attribute } = of?.attributes.get(attribute) ?? {};
      return attribute === orderBy || isMetByNone(of, condition) ? [] : [[stored, condition] as const];
    }),
  );
  if (asked.size === 0) return undefined;
  const found = new PlainValues(asked.keys());
  const inOrder = found.names.map((name) => asked.get(name) as (typeof conditions)[number]);
  return (row) => {
    if (!found.find(inOneBuffer(row), RECORD_OFFSET, row.length)) return false;
    return inOrder.some((condition, at) => {
      if (found.values[at] === 0) return true;
      const value = readValue(row.subarray(found.values[at], found.ends[at]));
      return !Array.isArray(value) && !meets(value, condition);
    });
  };
};
