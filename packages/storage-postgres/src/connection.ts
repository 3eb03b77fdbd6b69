import type pg from "pg";
import { watched } from "./answer-watch.js";
import type { Connected, Connector, Host } from "./connector.js";
import { sqlState } from "./medium-error.js";
import { refuseSharedSessions } from "./refuse-shared-sessions.js";
import { later } from "./system-time.js";

const SESSION = `
  SET synchronous_commit = on;
  SET default_transaction_isolation = 'read committed';
  SET idle_in_transaction_session_timeout = 0;
  SET statement_timeout = 0;
  SET client_min_messages = warning;
  SET bytea_output = hex;
  SET jit = off;
  SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_bitmapscan = off;
  SET plan_cache_mode = force_generic_plan`;
// The planner settings above force index lookups, even with a plan that was cached while the table was small.

const CLOSE_TIMEOUT_MS = 10_000;

export type Parameter = Buffer | string | number | null | readonly string[];

/** A statement that the server prepares once per session, under its name. */
export interface Statement {
  readonly name: string;
  readonly text: string;
}

/**
 * Disables the idle and transaction timeouts if the server supports them, because idle sessions must keep their lock
 * and snapshot.
 */
const NO_IDLE_LIMIT =
  "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN ('idle_session_timeout', 'transaction_timeout')";

/**
 * Identifies a session in `pg_stat_activity`. The process ID alone is not enough: after a failover behind one address,
 * it can belong to an unrelated session of the new primary.
 */
const SESSION_ID = "pid || '/' || extract(epoch FROM backend_start)";

export interface ConnectionOptions {
  readonly connector: Connector;
  /** After this long without a response, the client checks whether the server is still working on the query. */
  readonly answerWaitMs: number;
}

/** One session with the server, which runs queries sequentially. */
export class Connection {
  readonly #client: pg.Client;
  readonly #host: Host;
  /**
   * The session's `SESSION_ID`. It is queried, because a connection pooler reports its own process ID instead of the
   * server's.
   */
  #id: string | undefined;
  #lost: Error | undefined;
  #lastAnswer: Promise<unknown> = Promise.resolve();
  /** Resolves when the connection has closed for any reason. */
  readonly ended: Promise<void>;

  private constructor(
    { client, host }: Connected,
    private readonly options: ConnectionOptions,
  ) {
    this.#client = client;
    this.#host = host;
    this.ended = new Promise((resolve) => {
      client.once("end", () => {
        this.#lost ??= new Error("the connection was closed");
        resolve();
      });
    });
    client.on("error", (error) => {
      this.#lost ??= error;
    });
  }

  /**
   * Opens a session. Rejects with the driver's or server's error. For a writer, it also rejects if a pooler shares the
   * session with other clients.
   */
  static async open(options: ConnectionOptions, purpose: string): Promise<Connection> {
    const connected = await options.connector.connect(purpose);
    const { client } = connected;
    const connection = new Connection(connected, options);
    try {
      if (purpose === "writer") await refuseSharedSessions(options.connector, connected);
      await connection.#answer(() => client.query(SESSION));
      await connection.#answer(() => client.query(NO_IDLE_LIMIT));
      const [row] = await connection.rows<{ id: string }>(
        `SELECT ${SESSION_ID} AS id FROM pg_stat_activity WHERE pid = pg_backend_pid()`,
        [],
      );
      connection.#id = row?.id;
      return connection;
    } catch (error) {
      await connection.close();
      throw error;
    }
  }

  /** Whether the session has ended. Its last query may or may not have taken effect. */
  get isLost(): boolean {
    return this.#lost !== undefined;
  }

  async run(text: string, values: readonly Parameter[] = []): Promise<void> {
    await this.#answer(() => this.#client.query(values.length === 0 ? { text } : { text, values: [...values] }));
  }

  async rows<Row>(text: string, values: readonly Parameter[]): Promise<Row[]> {
    return (await this.#answer(() => this.#client.query({ text, values: [...values] }))).rows as Row[];
  }

  /** Returns each row as an array of columns. */
  async columns<Columns extends readonly unknown[]>(
    { name, text }: Statement,
    values: readonly Parameter[],
  ): Promise<Columns[]> {
    const query = { name, text, values: [...values], rowMode: "array" as const };
    return (await this.#answer(() => this.#client.query(query))).rows as unknown as Columns[];
  }

  /** Closes the session, even if the server no longer responds. Never rejects. */
  async close(): Promise<void> {
    const cancel = later(CLOSE_TIMEOUT_MS, () => this.#cut());
    await this.#client.end().catch(() => {});
    cancel();
  }

  /** Sends a query once the previous query has finished, because the driver's own queue is deprecated. */
  #answer<T>(send: () => Promise<T>): Promise<T> {
    const session = { isBusy: () => this.#isBusy(), cut: () => this.#cut() };
    const answer = this.#lastAnswer.then(() => watched(session, this.options.answerWaitMs, send()));
    this.#lastAnswer = answer.catch(() => {});
    return answer;
  }

  #cut(): void {
    this.#lost ??= new Error("the server stopped responding, so the connection was closed");
    this.#client.connection.stream.destroy();
    // Terminate the backend, because the server might otherwise keep the session and its lock for hours.
    void this.#askAboutSession(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE ${SESSION_ID} = $1`);
  }

  /**
   * Returns whether the server is still working on the query, as opposed to waiting for this client. The check uses
   * `wait_event`, because `state` is unavailable with `track_activities = off`. If the server refuses the extra
   * connection, the server is assumed to be busy.
   */
  async #isBusy(): Promise<boolean> {
    const working = `SELECT 1 FROM pg_stat_activity WHERE ${SESSION_ID} = $1 AND wait_event IS DISTINCT FROM 'ClientRead'`;
    const rows = await this.#askAboutSession(working);
    return rows === "refused" || rows.length > 0;
  }

  /** Runs a query about this session on another connection. Returns no rows if the server does not respond. */
  async #askAboutSession(text: string): Promise<readonly unknown[] | "refused"> {
    let client: pg.Client | undefined;
    try {
      client = await this.options.connector.connectTo(this.#host, "watch");
      return await this.options.connector.ask(client, text, [this.#id ?? null]);
    } catch (error) {
      // A pooler with no free session accepts the connection but queues the query, which is treated as a refusal.
      return client === undefined && sqlState(error) === undefined ? [] : "refused";
    } finally {
      await client?.end().catch(() => undefined);
    }
  }
}
