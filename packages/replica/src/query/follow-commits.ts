import type { Change } from "../api/reading.js";
import { expectAllowed } from "../database/damage-state.js";
import { canResumeFrom, type FeedPosition, feedPositionText } from "../database/feed-position.js";
import { feedPagesBetween, readHead } from "../database/snapshot-reads.js";
import { changesIn } from "../read/change-feed.js";
import { AbortScope } from "../runtime/abort-scope.js";
import type { QueryContext } from "./query-context.js";
import type { QuerySource } from "./query-source.js";
import { SnapshotSource } from "./snapshot-source.js";

/** A source whose `byIndex` reads from one snapshot, and repeats the read if the schema changes meanwhile. */
export interface LiveSource extends QuerySource {
  byIndex<T>(read: (context: QueryContext) => Promise<T>): Promise<T>;
}

/**
 * Moves a live result from one snapshot to the next, and yields when it has reached a snapshot. `apply` receives the
 * changes in pages, starting with a reset, and must read only from the source that it is given.
 */
export async function* followCommits(
  live: LiveSource,
  signals: readonly (AbortSignal | undefined)[],
  apply: (changes: readonly Change[], source: QuerySource) => Promise<void>,
): AsyncGenerator<FeedPosition> {
  const scope = new AbortScope(signals);
  let reached: FeedPosition | undefined;
  const advance = async (context: QueryContext): Promise<FeedPosition> => {
    const { database, snapshot } = context;
    const from = reached;
    const source = new SnapshotSource(context);
    const newest = await readHead(snapshot);
    const to = { server: database.serverUuid, sequence: newest.sequence, newest };
    // If this read is repeated, it starts with a reset.
    reached = undefined;
    if (from && (await canResumeFrom(database, snapshot, from)))
      for await (const rows of feedPagesBetween(snapshot, from.sequence, to.sequence)) {
        if (scope.signal.aborted) break;
        await apply(await changesIn(database, snapshot, rows, to), source);
      }
    else await apply([{ kind: "reset", position: feedPositionText(to) }], source);
    return to;
  };
  try {
    while (!scope.signal.aborted) {
      const { index, news, serverUuid, state } = expectAllowed(live.database, "get");
      const isNewest = reached?.server === serverUuid && reached.sequence >= state.head.sequence;
      if (isNewest || (reached && index.rows !== "whole")) await news.next(scope.signal);
      else {
        reached = await live.byIndex(advance);
        if (!scope.signal.aborted) yield reached;
      }
    }
  } finally {
    scope.release();
  }
}
