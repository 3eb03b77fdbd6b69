import { Connection, type ConnectionOptions } from "./connection.js";
import { NO_CONNECTION_FREE, sqlState } from "./medium-error.js";
import { retryRolledBack } from "./retry-rolled-back.js";
import { isPermanent, retryWhileUnavailable } from "./retry-while-unavailable.js";

/** Decides which sessions may be used for reading. */
export interface SessionGuard {
  /** Changes when the writer reconnects, possibly to another server. Sessions from an earlier epoch are not reused. */
  readonly epoch: string | undefined;
  /** Runs on every new session before its first use. If it throws, the session is closed. */
  verifySession(connection: Connection): Promise<void>;
}

/** Opens sessions on demand, up to a limit, and reuses them. Beyond the limit, callers wait for a free session. */
export class ConnectionPool {
  readonly #idle: Connection[] = [];
  readonly #epochs = new WeakMap<Connection, string | undefined>();
  readonly #waiting: (() => void)[] = [];
  #taken = 0;
  #isClosed = false;

  constructor(
    private readonly options: ConnectionOptions,
    private readonly purpose: string,
    private readonly connectionsMax: number,
    private readonly reconnectMs: number,
    private readonly guard: SessionGuard,
  ) {}

  /** Runs a read on a pooled session, and retries on another session if the server becomes unavailable. */
  run<T>(read: (connection: Connection) => Promise<T>): Promise<T> {
    return this.#retry(async () => {
      const connection = await this.#take();
      try {
        return await retryRolledBack(() => read(connection));
      } finally {
        this.give(connection);
      }
    });
  }

  /** Takes a session and runs `begin` on it, retrying like `run`. The caller must return the session with `give`. */
  takeFor(begin: (connection: Connection) => Promise<void>): Promise<Connection> {
    return this.#retry(async () => {
      const connection = await this.#take();
      try {
        await begin(connection);
        return connection;
      } catch (error) {
        this.give(connection);
        throw error;
      }
    });
  }

  /** Stops retrying once the pool is closed, because further attempts would only keep the process alive. */
  #retry<T>(attempt: () => Promise<T>): Promise<T> {
    return retryWhileUnavailable(this.reconnectMs, attempt, (error) => this.#isClosed || isPermanent(error));
  }

  async #take(): Promise<Connection> {
    while (this.#taken >= this.connectionsMax) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#taken += 1;
    try {
      for (let idle = this.#idle.pop(); idle !== undefined; idle = this.#idle.pop()) {
        if (!idle.isLost && this.#epochs.get(idle) === this.guard.epoch) return idle;
        // The session may be connected to a former primary that is still running, which would not have the writer's
        // later commits.
        void idle.close();
      }
      return await this.#open();
    } catch (error) {
      this.#release();
      if (sqlState(error) !== NO_CONNECTION_FREE || this.#taken === 0) throw error;
      // The server has no free connection slots, so wait for one of this pool's existing sessions.
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
      return this.#take();
    }
  }

  async #open(): Promise<Connection> {
    const { epoch } = this.guard;
    const connection = await Connection.open(this.options, this.purpose);
    this.#epochs.set(connection, epoch);
    try {
      await retryRolledBack(() => this.guard.verifySession(connection));
      return connection;
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  /** Whether any caller is waiting for a session. */
  get isExhausted(): boolean {
    return this.#waiting.length > 0;
  }

  give(connection: Connection): void {
    if (this.#isClosed || connection.isLost) void connection.close();
    else this.#idle.push(connection);
    this.#release();
  }

  /** Closes the idle sessions. Sessions in use are closed when they are returned. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#idle.splice(0).map((connection) => connection.close()));
  }

  #release(): void {
    this.#taken -= 1;
    this.#waiting.shift()?.();
  }
}
