import type { Uuid } from "@concordat/crdt";
import { compareKeys } from "@concordat/storage";
import { truncatedKey } from "../constraint/ordered-value.js";
import { uuidAtEnd } from "../database/key-space.js";
import { matchesAmong, READ_TOGETHER } from "./candidate-matches.js";
import { BestPositions, type Match, type MatchPage } from "./match-page.js";
import type { OrderPosition } from "./order-position.js";
import type { ParsedQuery } from "./parsed-query.js";
import type { QueryContext } from "./query-context.js";
import { type CandidateSource, positionOf } from "./sorted-source.js";

const LOWEST_UUID = "00000000-0000-0000-0000-000000000000" as Uuid;
const HIGHEST_UUID = "ffffffff-ffff-ffff-ffff-ffffffffffff" as Uuid;

/**
 * Reads a page through an index that has only the first bytes of long values. The entries are sorted by their own
 * values, so the scan continues until it has passed every entry that shares a prefix with the end of the page.
 */
export const followPrefixes = async (
  context: QueryContext,
  source: CandidateSource,
  query: ParsedQuery,
): Promise<MatchPage> => {
  const { after, limit = READ_TOGETHER, reverse } = query;
  const best = new BestPositions<Match>(query);
  // An entry with several values has a row for each of them.
  const seen = new Set<Uuid>();
  let reached = after?.value && beforeRows(truncatedKey(after.value), reverse);
  for (let rowsMax = Math.min(limit + 3, READ_TOGETHER); ; rowsMax = Math.min(2 * rowsMax, READ_TOGETHER)) {
    const { candidates, more } = await source(context.snapshot, reached, reverse, rowsMax);
    const unseen = candidates.flatMap(({ key }) => {
      const uuid = uuidAtEnd<Uuid>(key);
      return seen.has(uuid) || !seen.add(uuid) ? [] : { key, value: undefined };
    });
    for (const match of (await matchesAmong(context, unseen, query)).accepted) best.add(match);
    const [last, end] = [candidates.at(-1), query.limit === undefined ? undefined : best.end()?.value];
    if (!more || last?.value === undefined) return best.page();
    if (end && compareKeys(last.value, truncatedKey(end)) * (reverse ? -1 : 1) > 0) return best.page();
    reached = positionOf(last);
  }
};

/**
 * Returns a position that comes before all rows with `value`. It has a neighbouring value, because a position excludes
 * its own row, and an entry can have any UUID.
 */
const beforeRows = (value: Uint8Array, reverse: boolean): OrderPosition =>
  reverse
    ? { value: Uint8Array.of(...value, ...new Uint8Array(16).fill(0xff)), uuid: HIGHEST_UUID }
    : { value: value.subarray(0, -1), uuid: LOWEST_UUID };
