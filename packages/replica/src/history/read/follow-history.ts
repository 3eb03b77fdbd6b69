import type { Uuid } from "@concordat/crdt";
import { expectOnlyOptions } from "../../api/arguments.js";
import type { FollowHistoryOptions, RecordedTransaction } from "../../api/history.js";
import { expectAllowed } from "../../database/damage-state.js";
import type { Database } from "../../database/database.js";
import { type FeedPosition, newestPosition } from "../../database/feed-position.js";
import { parseHistoryRecord } from "../../database/history-record.js";
import { entryKeyOfBytes, feedBetween, numberOfKey } from "../../database/key-space.js";
import { isNearRecords } from "../../database/record-uuid.js";
import { pageOf } from "../../database/snapshot-reads.js";
import { stateOf } from "../../database/stored-state.js";
import { ValueBudget } from "../../read/value-budget.js";
import { AbortScope, endedByReturn } from "../../runtime/abort-scope.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { filterAfter } from "./history-filter.js";
import { type HistoryLog, withHistoryLog } from "./history-log.js";
import {
  type HistoryQuery,
  type MatchingTransaction,
  matchesOf,
  PAGE_LIMIT,
  parseHistoryQuery,
} from "./list-history.js";

export interface FollowContext {
  /** Returns the current database, which a refresh can replace. */
  readonly database: () => Database;
  /** Runs a read on the current database, and retries the read if that database is closed in the meantime. */
  readonly read: <T>(work: (database: Database) => Promise<T>) => Promise<T>;
  readonly closing: AbortSignal;
}

/**
 * Yields the transactions whose records reach this node from now on.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const followHistory = (
  context: FollowContext,
  options: FollowHistoryOptions,
): AsyncIterable<RecordedTransaction> => {
  expectOnlyOptions(options, {
    by: true,
    site: true,
    entry: true,
    entriesMax: true,
    bytesMax: true,
    since: true,
    signal: true,
  });
  const { signal, ...conditions } = options;
  const query = parseHistoryQuery({ ...conditions, oldestFirst: true });
  const follower = new Follower(context.database(), query, options.since !== undefined);
  return endedByReturn(async function* (returned) {
    const scope = new AbortScope([signal, returned, context.closing]);
    try {
      while (!scope.signal.aborted) {
        const database = context.database();
        if (follower.hasReached(database)) {
          await expectAllowed(database, "get").news.next(scope.signal);
          continue;
        }
        const page = await context
          .read((current) => withHistoryLog(current, (log) => follower.next(log), REPLICA_LIMITS.historyCacheBytesMax))
          .catch((error: unknown) => (scope.signal.aborted ? [] : Promise.reject(error)));
        for (const transaction of page) if (!scope.signal.aborted) yield transaction;
      }
    } finally {
      scope.release();
    }
  });
};

/**
 * The number of yielded IDs that are kept to detect duplicates. A site's transaction has one final record per area, so
 * the same transaction can be found more than once.
 */
const REMEMBERED_MAX = 1_000;

/** The maximum total size of the transactions that are read ahead and buffered. */
const BUFFERED_BYTES_MAX = 1024 * 1024;

/**
 * Catches up by reading the stored transactions in time order if necessary, and then reads new transactions from the
 * change feed.
 */
class Follower {
  #position: FeedPosition;
  /**
   * The query for the next page of the backlog, which consists of the transactions that arrived up to `#position`. It
   * is `undefined` once the backlog is empty.
   */
  #backlog: HistoryQuery | undefined;
  /**
   * The time of the newest yielded transaction. The initial value is the time of the newest stored change when the
   * follower started.
   */
  #reachedMicros: number;
  readonly #yielded = new Set<Uuid>();

  constructor(
    database: Database,
    private readonly query: HistoryQuery,
    hasBacklog: boolean,
  ) {
    this.#position = newestPosition(database);
    this.#reachedMicros = database.state.clockMicros;
    this.#backlog = hasBacklog ? query : undefined;
  }

  hasReached({ serverUuid, state }: Database): boolean {
    const { server, sequence } = this.#position;
    return this.#backlog === undefined && server === serverUuid && sequence >= state.head.sequence;
  }

  async next(log: HistoryLog): Promise<RecordedTransaction[]> {
    const newest = newestPosition(log.database);
    // The feed of a replaced database starts over, so the follower resumes from a timestamp instead.
    if (newest.server !== this.#position.server) {
      const { filter } = this.query;
      const sinceMicros = Math.max(filter.sinceMicros, this.#reachedMicros + 1);
      this.#backlog ??= { ...this.query, filter: { ...filter, sinceMicros } };
      this.#position = newest;
      return [];
    }
    const page = await (this.#backlog ? this.#fromBacklog(log, this.#backlog) : this.#fromFeed(log));
    return page.filter((transaction) => this.#isNew(transaction));
  }

  async #fromBacklog(log: HistoryLog, backlog: HistoryQuery): Promise<RecordedTransaction[]> {
    const page: RecordedTransaction[] = [];
    const budget = new ValueBudget(BUFFERED_BYTES_MAX);
    for await (const match of matchesOf(log, backlog)) {
      // A transaction that arrived later will be read from the change feed.
      if (match.transaction.sequence <= this.#position.sequence) page.push(budget.spend(await this.#view(match)));
      if (page.length < PAGE_LIMIT && !budget.isSpent) continue;
      this.#backlog = { ...backlog, filter: filterAfter(backlog.filter, match.transaction.id) };
      return page;
    }
    this.#backlog = undefined;
    return page;
  }

  async #fromFeed(log: HistoryLog): Promise<RecordedTransaction[]> {
    const { database, head, snapshot } = log;
    const { rows, more } = await pageOf(snapshot, feedBetween(this.#position.sequence, head.sequence));
    const records = rows.filter(({ value }) => isNearRecords(value, 0));
    const page: RecordedTransaction[] = [];
    const budget = new ValueBudget(BUFFERED_BYTES_MAX);
    let last = more ? rows.at(-1) : undefined;
    for (const row of records) {
      const [value] = await snapshot.getMany([entryKeyOfBytes(row.value)]);
      const record = value && parseHistoryRecord(stateOf(database, value));
      if (!record?.isLast || (await log.transaction(record.id)) === undefined) continue;
      const query = { ...this.query, filter: { ...this.query.filter, names: [record.id] } };
      for await (const match of matchesOf(log, query)) page.push(budget.spend(await this.#view(match)));
      if (!budget.isSpent) continue;
      last = row;
      break;
    }
    this.#position = { ...this.#position, sequence: last ? numberOfKey(last.key) : head.sequence };
    return page;
  }

  #view(match: MatchingTransaction): Promise<RecordedTransaction> {
    return match.view(new ValueBudget(this.query.bytesMax));
  }

  #isNew({ id, changeId }: RecordedTransaction): boolean {
    if (this.#yielded.has(id as Uuid)) return false;
    this.#yielded.add(id as Uuid);
    const [oldest] = this.#yielded;
    if (oldest && this.#yielded.size > REMEMBERED_MAX) this.#yielded.delete(oldest);
    this.#reachedMicros = Math.max(this.#reachedMicros, changeId.ts);
    return true;
  }
}
