import { expectOnlyOptions } from "../../api/arguments.js";
import type { FollowHistoryOptions, HistoryEvent, HistoryFeed } from "../../api/history.js";
import type { Clock } from "../../api/ports.js";
import { ReplicaError } from "../../api/replica-error.js";
import { expectAllowed } from "../../database/damage-state.js";
import type { Database } from "../../database/database.js";
import { newestPosition } from "../../database/feed-position.js";
import { AbortScope, endedByReturn, within } from "../../runtime/abort-scope.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { HistoryFollower, isAtEnd } from "./history-follower.js";
import { withHistoryLog } from "./history-log.js";
import { type HistoryPosition, historyPositionText, parseHistoryPosition } from "./history-position.js";
import { parseHistoryQuery } from "./list-history.js";

export interface FollowContext {
  /** Returns the current database, which a refresh can replace. */
  readonly database: () => Database;
  /** Runs a read on the current database, and retries the read if that database is closed in the meantime. */
  readonly read: <T>(work: (database: Database) => Promise<T>) => Promise<T>;
  readonly clock: Clock;
  readonly closing: AbortSignal;
}

/**
 * Creates a feed of the transactions whose records reach this node from now on, or after the position `after`.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const followHistory = (context: FollowContext, options: FollowHistoryOptions): HistoryFeed => {
  const selection = { by: true, site: true, entry: true, entriesMax: true, bytesMax: true };
  expectOnlyOptions(options, { ...selection, since: true, after: true, follow: true, signal: true });
  const { after, entriesMax = Number.POSITIVE_INFINITY, follow = true, signal, ...conditions } = options;
  if (typeof follow !== "boolean") throw new ReplicaError("invalid_argument", "follow must be true or false.");
  const { filter, ...query } = parseHistoryQuery({ ...conditions, entriesMax, oldestFirst: true });
  const follower = new HistoryFollower({ ...query, filter: { ...filter, sinceMicros: 0 } }, context.clock);
  const backlogMicros = options.since === undefined ? undefined : filter.sinceMicros;
  let position = after === undefined ? startOf(context.database(), backlogMicros) : parseHistoryPosition(after);
  let reached = historyPositionText(position);

  const readPage = (database: Database) =>
    withHistoryLog(database, (log) => follower.read(log, position), REPLICA_LIMITS.historyCacheBytesMax);
  const events = async function* (returned: AbortSignal): AsyncGenerator<HistoryEvent> {
    const scope = new AbortScope([signal, returned, context.closing]);
    try {
      while (!scope.signal.aborted) {
        const database = context.database();
        const { state } = database;
        if (isAtEnd(position, database)) {
          if (!follow) return;
          await expectAllowed(database, "get").news.next(scope.signal);
          continue;
        }
        const page = await context
          .read(readPage)
          .catch((error: unknown) => (scope.signal.aborted ? undefined : Promise.reject(error)));
        if (page === undefined) return;
        for (const event of page.events) {
          if (scope.signal.aborted) return;
          reached = event.position;
          yield event;
        }
        ({ position } = page);
        reached = historyPositionText(position);
        if (page.waitMs !== undefined && context.database() === database && database.state === state)
          await within(context.clock, page.waitMs, scope.signal, database.news.next(scope.signal));
      }
    } finally {
      scope.release();
    }
  };
  return Object.defineProperty(endedByReturn(events) as AsyncGenerator<HistoryEvent> & HistoryFeed, "position", {
    get: () => reached,
  });
};

/** @param sinceMicros the start of the backlog, if there is one. */
const startOf = (database: Database, sinceMicros: number | undefined): HistoryPosition => ({
  feed: newestPosition(database),
  reachedMicros: database.state.clockMicros,
  gapSequence: 0,
  backlog: sinceMicros === undefined ? undefined : { sinceMicros },
});
