import { uuidToBytes } from "@concordat/crdt";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { matchesAmong, READ_TOGETHER, sortedAmong } from "./candidate-matches.js";
import { BestPositions, type Match, type MatchPage } from "./match-page.js";
import { compareInOrder } from "./order-position.js";
import type { ParsedQuery } from "./parsed-query.js";
import type { RankPlan } from "./plan-query.js";
import type { QueryContext } from "./query-context.js";
import { rankedBatches } from "./text-block.js";

/** Ranks the matches of a search in the text index, and reads only the best entries. */
export const rankedMatches = async (
  context: QueryContext,
  { blocks, gather, search }: RankPlan,
  query: ParsedQuery,
): Promise<MatchPage> => {
  const { after, limit, reverse } = query;
  // An entry may rank worse than its line. The lines are then read from the best one, wherever the page is.
  const lines = search.fields.isExact ? query : { after: undefined, limit, reverse: false };
  const best = new BestPositions<Match>(query);
  let readCount = 0;
  for (const { end, uuids } of rankedBatches(blocks, search, lines)) {
    readCount += uuids.length;
    // If the conditions reject most matches, their own index may have fewer candidates.
    const few = readCount > REPLICA_LIMITS.gatheredEntriesMax ? await gather(readCount) : undefined;
    if (few) return sortedAmong(context, [few], query);
    for (let start = 0; start < uuids.length; start += READ_TOGETHER) {
      const candidates = uuids
        .slice(start, start + READ_TOGETHER)
        .map((uuid) => ({ value: undefined, key: uuidToBytes(uuid) }));
      for (const match of (await matchesAmong(context, candidates, query)).accepted) best.add(match);
      // The lines of an exact search arrive in the order of the page.
      if (search.fields.isExact && limit !== undefined && best.end()) return best.page();
    }
    const last = reverse === lines.reverse ? best.end() : after;
    if (last && compareInOrder(last, end, query) * (reverse === lines.reverse ? 1 : -1) <= 0) break;
  }
  return best.page();
};
