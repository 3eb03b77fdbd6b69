import { StorageError } from "@concordat/storage";
import { Connection, type ConnectionOptions, type Parameter, type Statement } from "./connection.js";
import { lockPlace } from "./lock.js";
import { endsSession, toStorageError } from "./medium-error.js";
import { claimPlace, createPlace, type PlaceNames, type PlaceProgress, type PlaceState, readPlace } from "./place.js";
import { retryWhileUnavailable } from "./retry-while-unavailable.js";

export interface WriterOptions extends ConnectionOptions {
  readonly names: PlaceNames;
  /** How long to wait for the lock of a holder that has ended. */
  readonly lockWaitMs: number;
  /** How long a commit waits for an unavailable server. */
  readonly reconnectMs: number;
}

interface Session {
  readonly connection: Connection;
  readonly epoch: string;
  commits: number;
}

/** If a change ends the session every time, the change itself is the cause. */
const TRIES_MAX = 3;

/**
 * Makes all changes to the place, one after another, on one session that holds the lock.
 *
 * Every change checks the epoch and the commit number in its own statement or transaction, so none succeeds after
 * another opener took over, even if the lock fails. If the session is lost, a new one takes the lock, continues only if
 * the epoch is unchanged, and finds out from the commit number whether the pending change took effect. So a server
 * restart neither loses nor repeats a commit.
 */
export class Writer {
  #session: Session | undefined;
  #broken: StorageError | undefined;
  #last: Promise<unknown> = Promise.resolve();
  /** Settles when the latest attempt to reconnect, which increments the epoch, has ended. */
  #reconnecting: Promise<unknown> = Promise.resolve();

  private constructor(private readonly options: WriterOptions) {}

  /** Throws `storage_locked`, `store_io`, `store_corrupt`. */
  static async open(
    options: WriterOptions,
  ): Promise<{ readonly writer: Writer; readonly current: string | undefined }> {
    const writer = new Writer(options);
    const { names, lockWaitMs } = options;
    const connection = await Connection.open(options, "writer");
    try {
      await lockPlace(connection, names.schema, lockWaitMs);
      await createPlace(connection, names);
      const { current, ...claimed } = (await claimPlace(connection, names)) as PlaceState;
      writer.#session = { connection, ...claimed };
      return { writer, current };
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  /** Why all calls fail until the storage is opened again; `undefined` if they do not. */
  get broken(): StorageError | undefined {
    return this.#broken;
  }

  /**
   * Runs one statement that changes rows. Its first parameters are the epoch and the last commit number; its only
   * column returns whether they matched: see `FENCE`.
   */
  commit(statement: Statement, values: readonly Parameter[]): Promise<void> {
    return this.#change(async ({ connection, epoch, commits }) => {
      const [row] = await connection.columns<[string]>(statement, [epoch, commits, ...values]);
      return row?.[0] === "1";
    });
  }

  /** Runs `work` in a transaction, for changes to tables or with several statements. */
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
   * Checks that the server behind a new read session has every commit that this writer has acknowledged, and that no
   * other node has opened the schema. After a failover to a standby that lagged, the node would otherwise serve old rows
   * while it tells its partners that it has everything. Throws a final `store_io`.
   */
  async verifySession(connection: Connection): Promise<void> {
    if (this.#broken !== undefined) throw this.#broken;
    const { epoch, commits } = this.#session as Session;
    const found = await readPlace(connection, this.options.names);
    if (isBehind(found, { epoch, commits })) throw this.#lostCommits();
    if (found?.epoch === epoch) return;
    await this.#reconnecting;
    if (Number(found?.epoch) > Number(this.#session?.epoch)) throw this.#broken ?? this.#fenced();
  }

  /** Waits for the running change, then releases the lock. */
  async close(): Promise<void> {
    await this.#last;
    this.#broken ??= new StorageError("store_closed", "the storage is closed");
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
      const session = await this.#liveSession();
      try {
        if (!(await attempt(session))) throw this.#fenced();
        session.commits += 1;
        return;
      } catch (error) {
        if (!session.connection.isLost && !endsSession(error)) throw error;
        if (error instanceof StorageError) throw error;
        if (await this.#hasCommitted(session, error)) return;
        if (tries === TRIES_MAX) throw error;
      }
    }
  }

  /** Returns whether a change took effect whose session was lost meanwhile. */
  async #hasCommitted({ connection, commits }: Session, cause: unknown): Promise<boolean> {
    await connection.close();
    try {
      return (await this.#liveSession()).commits > commits;
    } catch (error) {
      this.#broken ??= new StorageError(
        "store_io",
        `the server went away in the middle of a commit, and did not come back: ${toStorageError(error, "cannot reconnect").message}`,
        { cause, isFinal: true },
      );
      throw this.#broken;
    }
  }

  /** Returns the session, or a new one if it was lost. Throws, with nothing changed, if it cannot reconnect in time. */
  async #liveSession(): Promise<Session> {
    const session = this.#session;
    if (session === undefined) throw new StorageError("store_closed", "the storage is closed");
    if (!session.connection.isLost) return session;
    // The server may still hold the lost session's lock: retry all errors unless they are final.
    const isFinal = (): boolean => this.#broken !== undefined;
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

  /** A standby without the latest commits took over, or a backup was restored. */
  #lostCommits(): StorageError {
    this.#broken = new StorageError(
      "store_io",
      `the server has lost commits of schema ${this.options.names.schema} that it acknowledged: restart the node, which is told by its partners what it had`,
      { isFinal: true },
    );
    return this.#broken;
  }

  #fenced(): StorageError {
    this.#broken = new StorageError(
      "store_io",
      `another node has opened schema ${this.options.names.schema} since, and nothing was written: stop one of the two, and open the storage again`,
      { isFinal: true },
    );
    return this.#broken;
  }
}

const isBehind = (found: PlaceProgress | undefined, acknowledged: PlaceProgress): boolean =>
  found === undefined || Number(found.epoch) < Number(acknowledged.epoch) || found.commits < acknowledged.commits;

/** Matches only the epoch `$1` and the last commit number `$2`, and increments the latter. */
export const FENCE = ({ place }: PlaceNames): string =>
  `UPDATE ${place} SET commits = commits + 1 WHERE epoch = $1 AND commits = $2`;
