import type { Uuid } from "@concordat/crdt";
import { expectMembers } from "../api/arguments.js";
import type { EntryKind } from "../api/entry-kinds.js";
import type { Where } from "../api/query.js";
import { type MatchPage, NO_MATCHES } from "../query/match-page.js";
import type { ParsedQuery } from "../query/parsed-query.js";
import type { QuerySource } from "../query/query-source.js";

export interface MatchBatch {
  readonly uuids: readonly Uuid[];
  /** The position after which the next batch starts, or `undefined` if this is the last batch. */
  readonly reached: MatchPage["reached"];
  /** Whether the entries matched only after `askTwice` had converted the operands. */
  readonly isConverted: boolean;
}

/**
 * Selects the batch of matching entries that follows `previous`. Batches are in UUID order, so no entry is selected
 * twice. The first batch decides whether operands are converted, so that the batches select the same entries as one query.
 */
export const nextMatchBatch = (
  source: QuerySource,
  kind: EntryKind,
  options: { readonly where: Where; readonly limit: number },
  previous: MatchBatch | undefined,
): Promise<MatchBatch> => {
  expectMembers(options.where, "conditions");
  const query = { ...source.parsed(options, kind), after: previous?.reached, mayEndEarly: false };
  return source.resolving(query, (reader, original) => {
    const select = async (asked: ParsedQuery): Promise<MatchBatch> => {
      const isConverted = asked !== original;
      const { matches, reached } =
        previous && previous.isConverted !== isConverted ? NO_MATCHES : await reader.matchesOf(asked);
      return { uuids: matches.map(({ entry }) => entry.uuid), reached, isConverted };
    };
    return reader.askTwice(original, select, ({ uuids }) => uuids.length === 0 && previous?.isConverted !== false);
  });
};
