import { StorageError } from "@concordat/storage";
import { Connection, type ConnectionOptions, type Parameter, type Statement } from "./connection.js";
import { lockPlace } from "./lock.js";
import { endsSession, READ_ONLY, sqlState, toStorageError } from "./medium-error.js";
import { claimPlace, createPlace, type PlaceNames, type PlaceProgress, type PlaceState, readPlace } from "./place.js";
import { retryRolledBack } from "./retry-rolled-back.js";
import { retryWhileUnavailable } from "./retry-while-unavailable.js";
import { monotonicMs } from "./system-time.js";

export interface WriterOptions extends ConnectionOptions {
  readonly names: PlaceNames;
  /** How long to wait for the server to release the lock of a previous holder. */
  readonly lockWaitMs: number;
  /** How long a commit waits for an unavailable server. */
  readonly reconnectMs: number;
}

interface Session {
  readonly connection: Connection;
  readonly epoch: string;
  commits: number;
}

/** Limits the number of retries. If the session is lost on every attempt, the change itself is probably the cause. */
const TRIES_MAX = 3;

/** How long the writer trusts the server's confirmation that this node owns the schema. */
const CONFIRMED_MS = 1_000;

/**
 * Makes all changes to the schema sequentially, on the one session that holds the lock.
 *
 * Every change checks the epoch and the commit count in the same statement or transaction. No change can therefore
 * succeed after another node has opened the schema, even if the lock fails.
 *
 * If the session is lost, a new session takes the lock and continues only if the epoch is unchanged. The commit count
 * then reveals whether the pending change took effect, so a server restart neither loses nor repeats a commit.
 */
export class Writer {
  #session: Session | undefined;
  #broken: StorageError | undefined;
  #last: Promise<unknown> = Promise.resolve();
  /** Resolves when the latest attempt to reconnect, which increments the epoch, has finished. */
  #reconnecting: Promise<unknown> = Promise.resolve();
  /** When the latest statement that confirmed the epoch and the commit count was sent. */
  #confirmedAtMs = Number.NEGATIVE_INFINITY;

  private constructor(private readonly options: WriterOptions) {}

  /**
   * Opens the writer's session and locks the schema. Throws `storage_locked`, `store_io`, `store_corrupt`, or an error
   * from the driver or server.
   */
  static async open(
    options: WriterOptions,
  ): Promise<{ readonly writer: Writer; readonly current: string | undefined }> {
    const writer = new Writer(options);
    const { names, lockWaitMs } = options;
    const connection = await Connection.open(options, "writer");
    try {
      await lockPlace(connection, names.schema, lockWaitMs);
      const { current, ...claimed } = await retryRolledBack(async () => {
        await createPlace(connection, names);
        return (await claimPlace(connection, names)) as PlaceState;
      });
      writer.#session = { connection, ...claimed };
      return { writer, current };
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  /** The error with which all calls fail until the storage is reopened, or `undefined` if the writer is healthy. */
  get broken(): StorageError | undefined {
    return this.#broken;
  }

  /** Whether the session that holds the lock is still open, as far as this process knows. */
  get isConnected(): boolean {
    return this.#session?.connection.isLost === false;
  }

  /** Whether a recent commit or `verifySession` has shown that the server has this node's commits, and no others. */
  get isConfirmed(): boolean {
    return monotonicMs() - this.#confirmedAtMs < CONFIRMED_MS;
  }

  /** The epoch of the current session. It increases each time the writer reconnects. */
  get epoch(): string | undefined {
    return this.#session?.epoch;
  }

  /**
   * Runs one statement that changes rows. Its first two parameters must be the epoch and the commit count, and it must
   * return 1 if they matched. See `FENCE`.
   */
  commit(statement: Statement, values: readonly Parameter[]): Promise<void> {
    return this.#change(async ({ connection, epoch, commits }) => {
      const [row] = await connection.columns<[string]>(statement, [epoch, commits, ...values]);
      return row?.[0] === "1";
    });
  }

  /** Runs `work` in a transaction. Use this for schema changes and for changes with several statements. */
  transact(work: (connection: Connection) => Promise<void>): Promise<void> {
    return this.#change(async ({ connection, epoch, commits }) => {
      await connection.run("BEGIN");
      try {
        const held = await connection.rows(`${FENCE(this.options.names)} RETURNING 1`, [epoch, commits]);
        if (held.length === 1) await work(connection);
        await connection.run(held.length === 1 ? "COMMIT" : "ROLLBACK");
        return held.length === 1;
      } catch (error) {
        await connection.run("ROLLBACK").catch(() => {});
        throw error;
      }
    });
  }

  /**
   * Checks that the server behind a read session has every acknowledged commit, and that no other node has opened
   * the schema. Otherwise, after a failover to a lagging standby, the node would serve stale rows while telling its
   * partners that it is up to date. If the check fails, this throws a `store_io` error with `isFinal` set.
   */
  async verifySession(connection: Connection): Promise<void> {
    if (this.#broken !== undefined) throw this.#broken;
    const { epoch, commits } = this.#session as Session;
    const sentAtMs = monotonicMs();
    const found = await readPlace(connection, this.options.names);
    if (isBehind(found, { epoch, commits })) throw this.#lostCommits();
    if (found?.epoch === epoch) {
      this.#confirmedAtMs = sentAtMs;
      return;
    }
    await this.#reconnecting;
    if (Number(found?.epoch) > Number(this.#session?.epoch)) throw this.#broken ?? this.#fenced();
  }

  /** Waits for the change in progress to finish, then releases the lock. */
  async close(): Promise<void> {
    await this.#last;
    this.#broken ??= new StorageError("store_closed", "The storage is closed.");
    await this.#session?.connection.close();
  }

  #change(attempt: (session: Session) => Promise<boolean>): Promise<void> {
    const changed = this.#last.then(() => this.#tryChange(attempt));
    this.#last = changed.catch(() => {});
    return changed;
  }

  async #tryChange(attempt: (session: Session) => Promise<boolean>): Promise<void> {
    for (let tries = 1; ; tries += 1) {
      if (this.#broken !== undefined) throw this.#broken;
      // A server can stay read-only for hours, so report that immediately instead of waiting.
      const session = await this.#liveSession((error) => sqlState(error) === READ_ONLY);
      try {
        const sentAtMs = monotonicMs();
        if (!(await retryRolledBack(() => attempt(session)))) throw this.#fenced();
        session.commits += 1;
        this.#confirmedAtMs = sentAtMs;
        return;
      } catch (error) {
        if (!session.connection.isLost && !endsSession(error)) throw error;
        if (error instanceof StorageError) throw error;
        if (await this.#hasCommitted(session, error)) return;
        if (tries === TRIES_MAX) throw error;
      }
    }
  }

  /** Returns whether a change took effect before its session was lost. */
  async #hasCommitted({ connection, commits }: Session, cause: unknown): Promise<boolean> {
    await connection.close();
    try {
      return (await this.#liveSession()).commits > commits;
    } catch (error) {
      this.#broken ??= new StorageError(
        "store_io",
        `The server became unavailable during a commit, which may or may not have been applied. ${toStorageError(error, "Cannot reconnect").message}`,
        { cause, isFinal: true },
      );
      throw this.#broken;
    }
  }

  /**
   * Returns the current session, or reconnects if it was lost. Throws without changing anything if reconnecting times
   * out, or if it fails with an error for which `isHopeless` returns true.
   */
  async #liveSession(isHopeless: (error: unknown) => boolean = () => false): Promise<Session> {
    const session = this.#session;
    if (session === undefined) throw new StorageError("store_closed", "The storage is closed.");
    if (!session.connection.isLost) return session;
    // Retry after every error that does not have `isFinal` set, because the server may still hold the lost session's
    // lock.
    const isFinal = (error: unknown): boolean => this.#broken !== undefined || isHopeless(error);
    const reconnect = (): Promise<Session> => {
      const attempt = this.#reconnect(session);
      this.#reconnecting = attempt.catch(() => {});
      return attempt;
    };
    return retryWhileUnavailable(this.options.reconnectMs, reconnect, isFinal);
  }

  async #reconnect({ epoch, commits }: Session): Promise<Session> {
    const { names, lockWaitMs } = this.options;
    const connection = await Connection.open(this.options, "writer");
    try {
      await lockPlace(connection, names.schema, lockWaitMs);
      if (isBehind(await readPlace(connection, names), { epoch, commits })) throw this.#lostCommits();
      const claimed = await claimPlace(connection, names, epoch);
      if (claimed === undefined) throw this.#fenced();
      this.#session = { connection, epoch: claimed.epoch, commits: claimed.commits };
      return this.#session;
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  /**
   * Marks the writer as broken after a failover to a lagging standby, or after the server was restored from a backup.
   */
  #lostCommits(): StorageError {
    this.#broken = new StorageError(
      "store_io",
      `The server has lost acknowledged commits in schema ${this.options.names.schema}. Restart the node, so that it can recover them from its partners.`,
      { isFinal: true },
    );
    return this.#broken;
  }

  #fenced(): StorageError {
    this.#broken = new StorageError(
      "store_io",
      `Another node has opened schema ${this.options.names.schema}, so nothing was written. Stop one of the two nodes, then reopen the storage.`,
      { isFinal: true },
    );
    return this.#broken;
  }
}

const isBehind = (found: PlaceProgress | undefined, acknowledged: PlaceProgress): boolean =>
  found === undefined || Number(found.epoch) < Number(acknowledged.epoch) || found.commits < acknowledged.commits;

/**
 * Returns an UPDATE that matches only if the epoch is `$1` and the commit count is `$2`, and that increments the count.
 */
export const FENCE = ({ place }: PlaceNames): string =>
  `UPDATE ${place} SET commits = commits + 1 WHERE epoch = $1 AND commits = $2`;
