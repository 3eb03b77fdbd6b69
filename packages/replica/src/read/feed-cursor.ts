import type { Change } from "../api/reading.js";
import type { Database } from "../database/database.js";
import { type FeedPosition, newestPosition } from "../database/feed-position.js";
import { AbortScope } from "../runtime/abort-scope.js";
import { changePagesFrom } from "./change-feed.js";

/**
 * An entry that changes again during a read moves to the end of the feed, so a read continues for a few pages past its
 * original end position. Without a limit, the read would never finish on a busy node.
 */
const EXTRA_PAGES_MAX = 3;

/**
 * Reads the change feed on demand, for a cache that must know when it is up to date. It starts at the newest change.
 */
export class FeedCursor {
  #position: FeedPosition;

  constructor(
    private readonly database: () => Database,
    /** Aborts when the replica closes. */
    readonly closing: AbortSignal,
  ) {
    this.#position = newestPosition(database());
  }

  get isAtEnd(): boolean {
    const { server, sequence } = newestPosition(this.database());
    return this.#position.server === server && this.#position.sequence === sequence;
  }

  /** Yields the changes that have been committed so far. Only one read may run at a time. */
  async *read(): AsyncGenerator<readonly Change[]> {
    const end = newestPosition(this.database());
    const reading = new AbortScope([this.closing]);
    let extraPages = 0;
    const onReached = (position: FeedPosition): void => {
      this.#position = position;
      if (position.server !== end.server || position.sequence >= end.sequence) extraPages += 1;
      if (this.isAtEnd || extraPages > EXTRA_PAGES_MAX) reading.abort();
    };
    try {
      yield* changePagesFrom({ database: this.database, signals: [reading.signal], onReached }, this.#position);
    } finally {
      reading.release();
    }
  }

  /** Resolves when there may be something to read, or when the replica closes. */
  async news(): Promise<void> {
    if (this.isAtEnd) await this.database().news.next(this.closing);
  }
}
