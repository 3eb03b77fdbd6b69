import { sameBytes, UUID_BYTES, type Uuid, type Value } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { decodedExactly, mayBeTruncated, orderedEnd } from "../constraint/ordered-value.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { actualValue } from "../view/kind-view.js";
import { matchesAmong, READ_TOGETHER, sortedAmong } from "./candidate-matches.js";
import { type Match, type MatchPage, NO_MATCHES, pageOfMatches } from "./match-page.js";
import { conditionOn, meets, sortableTest, sortValue } from "./matching.js";
import { isMissing, MISSING, type OrderPosition } from "./order-position.js";
import { type OrderKey, orderOf } from "./parsed-order.js";
import type { ParsedQuery } from "./parsed-query.js";
import type { ParsedTest, ParsedWhere } from "./parsed-where.js";
import type { FollowPlan } from "./plan-query.js";
import type { QueryContext } from "./query-context.js";
import { hasOneValue } from "./single-values.js";

type RunQuery = (query: ParsedQuery) => Promise<MatchPage>;

/**
 * Reads a page that is sorted by several keys, using an index that is sorted by the first key.
 *
 * Short runs of equal values are read and sorted in memory. A run that continues beyond one read may be very long, so
 * it is read with a separate query, which can use a compound index for the next key.
 *
 * @returns `undefined` if such a run has a value that the index does not store exactly, or if any value is truncated.
 */
export const followTies = async (
  context: QueryContext,
  { way, source, gather }: FollowPlan,
  query: ParsedQuery,
  run: RunQuery,
): Promise<MatchPage | undefined> => {
  const { limit = Number.POSITIVE_INFINITY, reverse } = query;
  const rows = way?.compound?.source ?? source;
  const matches: Match[] = [];
  let [lookedAt, gatheredAt] = [0, REPLICA_LIMITS.gatheredEntriesMax];
  let bytesLeft = query.bytesMax ?? Number.POSITIVE_INFINITY;
  let tied = query.after?.value;
  // The first read is short, because a single long run often fills the page.
  for (let rowsMax = FIRST_ROWS; ; rowsMax = Math.min(Math.max(limit + 1, 2 * rowsMax), READ_TOGETHER)) {
    if (tied) {
      if (decodedExactly(tied) === undefined) return undefined;
      const page = await pageOfTies(query, tied, limit - matches.length, run);
      for (const match of page.matches) matches.push(match);
      if (matches.length > limit) return pageOfMatches(matches, query);
      if (page.reached) return { matches, reached: page.reached };
      // In a mirrored order, no value sorts after all others, so a page can end only at a match.
      const reached = bytesLeft <= 0 && (query.isBackward ? matches.at(-1)?.position : endOfTies(tied, query));
      if (reached) return { matches, reached };
    }
    if (lookedAt - matches.length >= 2 * gatheredAt) {
      gatheredAt *= 2;
      const few = await gather?.(gatheredAt);
      if (few) return sortedAmong(context, [few], query);
    }
    const page = await rows(context.snapshot, tied && beyondRows(tied, reverse), reverse, rowsMax);
    const candidates = page.candidates.map(({ key, value = MISSING }) => ({
      key,
      value: value.subarray(0, orderedEnd(value, 0)),
    }));
    if (candidates.some(({ value }) => mayBeTruncated(value))) return undefined;
    const last = page.more ? candidates.at(-1)?.value : undefined;
    const complete = candidates.filter(({ value }) => last === undefined || !sameBytes(value, last));
    if (complete.length > 0) {
      const found = await matchesAmong(context, complete, query, way?.answered);
      matches.push(...pageOfMatches(found.accepted, query, Number.POSITIVE_INFINITY).matches);
      bytesLeft -= found.bytes;
    }
    if (last === undefined || matches.length > limit) return pageOfMatches(matches, query);
    lookedAt += candidates.length;
    tied = last;
  }
};

const FIRST_ROWS = 2;

/**
 * Returns a page of the matches whose first sort key equals `value`, which is an encoded value or `MISSING`.
 *
 * @param wanted the page size. If it is 0, one match is still read, to determine whether there are more.
 */
export const pageOfTies = async (
  query: ParsedQuery,
  value: Uint8Array,
  wanted: number,
  run: RunQuery,
): Promise<MatchPage> => {
  const where = isMissing(value) ? whereMissing(query) : whereEqual(query, value);
  if (where === undefined) return NO_MATCHES;
  const { after, keys } = query;
  const isContinued = after?.value !== undefined && sameBytes(after.value, value);
  const { matches, reached } = await run({
    ...query,
    ...where,
    ...orderOf(keys.slice(1), query.isBackward),
    missing: "last",
    mayScan: true,
    limit: Math.max(wanted, 1),
    after: isContinued ? { value: after.later?.[0], later: after.later?.slice(1), uuid: after.uuid } : undefined,
  });
  const inWhole = ({ value: second = MISSING, later = [], uuid }: OrderPosition): OrderPosition =>
    keys.length === 1 ? { value, uuid } : { value, later: [second, ...later], uuid };
  return {
    matches: matches.map(({ entry, position }) => ({ entry, position: inWhole(position) })),
    reached: reached && inWhole(reached),
  };
};

/**
 * Returns the conditions that select the matches without a value, or `undefined` if there cannot be any such matches.
 */
const whereMissing = ({ conditions, tests, keys, of }: ParsedQuery): ParsedWhere | undefined => {
  const { name } = keys[0] as OrderKey;
  const attribute = of?.attributes.get(name);
  const isSingle = hasOneValue(of, name);
  if (isSingle && attribute?.default !== undefined) return undefined;
  const isViolation = isSingle && attribute?.rules.required === true;
  return { conditions, tests: [...tests, { ...sortableTest(name, false), isViolation }] };
};

/**
 * Returns the conditions that select the matches whose sort value is `value`, or `undefined` if there cannot be any
 * such matches.
 */
const whereEqual = ({ conditions, tests, keys, of }: ParsedQuery, value: Uint8Array): ParsedWhere | undefined => {
  const key = keys[0] as OrderKey;
  const own = conditionOn(key, conditions);
  const eq = decodedExactly(value) as Value;
  if (own && !meets(eq, own)) return undefined;
  // An entry with several values is sorted by only one of them, and must appear only under that value.
  const sortsHere: ParsedTest = {
    kind: "predicate",
    names: [key.name],
    accepts: (attributes) => sameBytes(sortValue(actualValue(attributes, key.name), key, own), value),
  };
  return {
    conditions: [{ attribute: key.name, eq }, ...conditions.filter((condition) => condition !== own)],
    tests: hasOneValue(of, key.name) ? tests : [...tests, sortsHere],
  };
};

const LOWEST_UUID = "00000000-0000-0000-0000-000000000000" as Uuid;
const HIGHEST_UUID = "ffffffff-ffff-ffff-ffff-ffffffffffff" as Uuid;
const HIGHEST_BYTES = new Uint8Array(UUID_BYTES).fill(0xff);

/** Returns a position in an index that lies beyond all rows that start with `value`. */
const beyondRows = (value: Uint8Array, reverse: boolean): OrderPosition =>
  reverse ? { value, uuid: LOWEST_UUID } : { value: joinedBytes([value, HIGHEST_BYTES]), uuid: HIGHEST_UUID };

/** Returns the last position in the result that has `value` as its first key. */
const endOfTies = (value: Uint8Array, { keys }: ParsedQuery): OrderPosition => ({
  value,
  later: keys.slice(1).map(() => MISSING),
  uuid: HIGHEST_UUID,
});
