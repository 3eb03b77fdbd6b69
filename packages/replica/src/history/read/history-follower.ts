import { isUnseen, type ServerUuid, sameBytes, seenIn } from "@concordat/crdt";
import type { HistoryEvent } from "../../api/history.js";
import type { Clock } from "../../api/ports.js";
import type { Database } from "../../database/database.js";
import { type FeedPosition, isInFeed } from "../../database/feed-position.js";
import { HISTORY_GAP } from "../../database/history-arrivals.js";
import { HISTORY_FLOOR } from "../../database/history-floor.js";
import { parseHistoryRecord } from "../../database/history-record.js";
import { entryKeyOfBytes, feedBetween, numberOfKey } from "../../database/key-space.js";
import { isNearRecords, microsOfRecord } from "../../database/record-uuid.js";
import { pageOf } from "../../database/snapshot-reads.js";
import { stateOf } from "../../database/stored-state.js";
import { ValueBudget } from "../../read/value-budget.js";
import { filterAfter } from "./history-filter.js";
import type { HistoryLog, LoggedTransaction } from "./history-log.js";
import { type Backlog, type HistoryPosition, historyPositionText } from "./history-position.js";
import { type HistoryQuery, type MatchingTransaction, matchesOf, PAGE_LIMIT } from "./list-history.js";

/** The maximum total size of the transactions that are read ahead and buffered. */
const BUFFERED_BYTES_MAX = 1024 * 1024;

/**
 * How long to wait for the rest of the pull that has brought a record. An interrupted pull may not continue for weeks,
 * and must not hold up the transactions of other nodes.
 */
const PULL_WAIT_MS = 60_000;

/** The events that one read has found. */
export class FollowedPage {
  readonly events: HistoryEvent[] = [];
  /** Set if the next transaction is still arriving. It is the longest time to wait before the next read. */
  waitMs: number | undefined;
  readonly #budget = new ValueBudget(BUFFERED_BYTES_MAX);

  /** @param position is advanced by each event, and past everything that the read has skipped. */
  constructor(public position: HistoryPosition) {}

  get isFull(): boolean {
    return this.events.length >= PAGE_LIMIT || this.#budget.isSpent;
  }

  advance(change: Partial<HistoryPosition>): this {
    this.position = { ...this.position, ...change };
    return this;
  }

  addGap(): this {
    this.events.push({ kind: "gap", position: historyPositionText(this.position) });
    return this;
  }

  async add(match: MatchingTransaction, bytesMax: number): Promise<void> {
    const transaction = this.#budget.spend(await match.view(new ValueBudget(bytesMax)));
    this.advance({ reachedMicros: Math.max(this.position.reachedMicros, transaction.changeId.ts) });
    this.events.push({ kind: "transaction", position: historyPositionText(this.position), ...transaction });
  }
}

/** Returns whether there is nothing to read after `position`. */
export const isAtEnd = ({ backlog, feed }: HistoryPosition, { serverUuid, state }: Database): boolean =>
  backlog === undefined &&
  feed.server === serverUuid &&
  feed.sequence === state.head.sequence &&
  feed.newest !== undefined &&
  sameBytes(feed.newest.commit, state.head.commit);

/**
 * Reads the backlog in time order, and then the change feed. A transaction belongs to the feed number of its last
 * record, so each transaction is read once.
 */
export class HistoryFollower {
  /** For each writer whose records have arrived before the end of their pull, the monotonic time to stop waiting. */
  readonly #deadlinesMs = new Map<ServerUuid, number>();

  constructor(
    private readonly query: HistoryQuery,
    private readonly clock: Clock,
  ) {}

  async read(log: HistoryLog, position: HistoryPosition): Promise<FollowedPage> {
    const { database, head, snapshot } = log;
    const { backlog, feed, reachedMicros } = position;
    const newest: FeedPosition = { server: database.serverUuid, sequence: head.sequence, newest: head };
    const page = new FollowedPage(position);
    // Only a time is meaningful in another feed, and that misses the older transactions that have arrived late.
    if (!(await isInFeed(database, snapshot, feed)))
      return page
        .advance({
          feed: newest,
          gapSequence: 0,
          backlog: { sinceMicros: reachedMicros + 1, ...backlog, floorMicros: undefined },
        })
        .addGap();
    const gapSequence = (await HISTORY_GAP.read(snapshot)) ?? 0;
    const floorMicros = (await HISTORY_FLOOR.read(snapshot)) ?? 0;
    page.advance({
      feed: { ...newest, sequence: feed.sequence },
      gapSequence,
      backlog: backlog && { ...backlog, floorMicros },
    });
    if (gapSequence > Math.max(feed.sequence, position.gapSequence) || (backlog && isCutOff(backlog, floorMicros)))
      return page.addGap();
    await (backlog ? this.#readBacklog(log, page, { ...backlog, floorMicros }) : this.#readFeed(log, page));
    return page;
  }

  async #readBacklog(log: HistoryLog, page: FollowedPage, backlog: Backlog): Promise<void> {
    const { after, sinceMicros } = backlog;
    const filter = filterAfter({ ...this.query.filter, sinceMicros }, after);
    for await (const match of matchesOf(log, { ...this.query, filter })) {
      const { transaction } = match;
      if (transaction.sequence > page.position.feed.sequence) continue;
      if (this.#mustWait(log, page, transaction)) return;
      page.advance({ backlog: { ...backlog, after: transaction.id } });
      if (hasLastRecord(transaction)) await page.add(match, this.query.bytesMax);
      if (page.isFull) return;
    }
    page.advance({ backlog: undefined });
  }

  async #readFeed(log: HistoryLog, page: FollowedPage): Promise<void> {
    const { database, head, snapshot } = log;
    const { feed } = page.position;
    const { rows, more } = await pageOf(snapshot, feedBetween(feed.sequence, head.sequence));
    for (const row of rows.filter(({ value }) => isNearRecords(value, 0))) {
      const sequence = numberOfKey(row.key);
      const [value] = await snapshot.getMany([entryKeyOfBytes(row.value)]);
      const record = value && parseHistoryRecord(stateOf(database, value));
      const transaction = record && (await log.transaction(record.id));
      if (transaction?.sequence !== sequence) continue;
      if (this.#mustWait(log, page, transaction)) return;
      page.advance({ feed: { ...feed, sequence } });
      const query = { ...this.query, filter: { ...this.query.filter, names: [transaction.id] } };
      if (hasLastRecord(transaction))
        for await (const match of matchesOf(log, query)) await page.add(match, query.bytesMax);
      if (page.isFull) return;
    }
    const last = more ? rows.at(-1) : undefined;
    page.advance({ feed: { ...feed, sequence: last ? numberOfKey(last.key) : head.sequence } });
  }

  /** A transaction's other records and its new entries have certainly arrived once the version vector covers it. */
  #mustWait(log: HistoryLog, page: FollowedPage, { records: [{ changeId }] }: LoggedTransaction): boolean {
    if (!isUnseen(changeId, seenIn(log.ruv))) {
      this.#deadlinesMs.delete(changeId.server);
      return false;
    }
    const nowMs = this.clock.monotonicMs();
    const waitMs = this.#deadlinesMs.getOrInsert(changeId.server, nowMs + PULL_WAIT_MS) - nowMs;
    if (waitMs > 0) page.waitMs = waitMs;
    return waitMs > 0;
  }
}

/** Returns whether the floor has risen into the unread part of the backlog since the last read. */
const isCutOff = ({ after, floorMicros: before, sinceMicros }: Backlog, floorMicros: number): boolean =>
  floorMicros > (before ?? floorMicros) && floorMicros >= (after ? microsOfRecord(after) + 1 : sinceMicros);

/** Without its last record, a transaction is read again when that record arrives. */
const hasLastRecord = ({ records }: LoggedTransaction): boolean => records.at(-1)?.isLast === true;
