import { PlainValues, readValue } from "@concordat/protocol";
import { compareKeys } from "@concordat/storage";
import { isRangeExact } from "../constraint/ordered-value.js";
import { RECORD_OFFSET } from "../database/rows.js";
import { inOneBuffer } from "../read/one-buffer.js";
import { BestPositions, type Match, type MatchPage } from "./match-page.js";
import { acceptedBy, isMetByNone, meets, positionInResult } from "./matching.js";
import type { ParsedQuery } from "./parsed-query.js";
import type { ParsedCondition } from "./parsed-where.js";
import { type QueryContext, storedRowsOf } from "./query-context.js";
import { rowRejectionOf } from "./row-rejection.js";
import type { Candidate } from "./sorted-source.js";

/** The maximum number of entries that are read at once. The first read is sized to the page. */
export const READ_TOGETHER = 256;

/**
 * Returns the candidates that match, in their order, with one read. `rejected` counts the entries that bring a page
 * closer to an early end.
 */
export const matchesAmong = async (
  context: QueryContext,
  candidates: readonly Candidate[],
  query: ParsedQuery,
  answered: readonly string[] = [],
): Promise<{ readonly accepted: readonly Match[]; readonly rejected: number }> => {
  // Nearly all candidates meet the conditions that the index has answered, so it does not pay to test those twice.
  const isOpen = ({ attribute }: ParsedCondition): boolean => !answered.includes(attribute);
  const failsCondition = rowRejection(query, query.conditions.filter(isOpen));
  const rejectsRow = rowRejectionOf(query);
  let [failed, skipped] = [0, 0];
  const left = (await storedRowsOf(context, candidates)).map((row) => {
    if (row === undefined) return undefined;
    if (failsCondition?.(row)) failed += 1;
    else if (rejectsRow?.(row)) skipped += 1;
    else return row;
    return undefined;
  });
  const views = await context.viewsOf(left, query.of);
  const ordering = query.conditions.find(({ attribute }) => attribute === query.orderBy);
  const isExact = ordering === undefined || isRangeExact(ordering);
  const met: Match[] = [];
  for (const [at, { value }] of candidates.entries()) {
    const entry = views[at];
    const position = entry && positionInResult(entry, query, isExact ? value : undefined);
    if (entry && position === undefined) failed += 1;
    if (entry === undefined || position === undefined || context.isReplaced?.(entry.uuid)) continue;
    // The index lists an entry under each of its values, but the entry may appear in the result only once.
    if (value === position.value || !value || !position.value || compareKeys(value, position.value) === 0)
      met.push({ entry, position });
  }
  const accepted = acceptedBy(query, met);
  return { accepted, rejected: (query.countsAllRejected ? failed : 0) + skipped + met.length - accepted.length };
};

/** Reads all candidates, and returns one sorted page of the matches. */
export const sortedAmong = async (
  context: QueryContext,
  pages: AsyncIterable<readonly Candidate[]> | Iterable<readonly Candidate[]>,
  query: ParsedQuery,
): Promise<MatchPage> => {
  const best = new BestPositions<Match>(query);
  for await (const candidates of pages)
    for (let start = 0; start < candidates.length; start += READ_TOGETHER) {
      const some = candidates.slice(start, start + READ_TOGETHER).map(({ key }) => ({ value: undefined, key }));
      for (const match of (await matchesAmong(context, some, query)).accepted) best.add(match);
    }
  return best.page();
};

/**
 * Creates a quick test that rules out an entry from its stored row, by decoding only the queried attributes. Most
 * scanned entries do not match, and building one takes ten times as long. Returns `undefined` if no condition can be
 * tested this way.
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
