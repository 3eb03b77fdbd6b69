import { EventEmitter } from "node:events";
import { TimeLimit } from "./time-limit.js";

/** The statements of one transaction. */
export interface Sql {
  run(text: string, ...values: unknown[]): Promise<void>;
  /**
   * Returns the rows of a statement. They travel as JSON in a string, so the application's type parsers don't apply.
   */
  select<Row>(text: string, ...values: unknown[]): Promise<Row[]>;
}

/** The part of the package `pg` that the bridge uses. */
export interface Pool {
  connect(): Promise<{
    query(text: string, values?: unknown[]): Promise<{ readonly rows: unknown[] }>;
    release(destroy?: boolean): void;
    on?(event: "error", listener: () => void): unknown;
    off?(event: "error", listener: () => void): unknown;
  }>;
}

export interface ConnectionOptions {
  readonly pool: Pool;
  readonly searchPath?: string | undefined;
  readonly timeoutMs?: number | undefined;
  /** Ends the transaction at once. */
  readonly signal?: AbortSignal | undefined;
}

/** Formats UUIDs as one parameter, which is faster than letting the driver escape each of them. */
export const uuidArray = (uuids: readonly string[]): string => `{${uuids.join()}}`;

/** The lock allows one transaction at a time, so that older values never overwrite newer values. */
const LOCK = "select pg_advisory_xact_lock('bridge_position'::regclass::oid::bigint)";

/** Runs `work` in a transaction that holds the bridge's lock. */
export const inTransaction = <T>(options: ConnectionOptions, work: (sql: Sql) => Promise<T>): Promise<T> =>
  transact(options, LOCK, work);

/** Runs `work` in a transaction without the bridge's lock. */
export const withoutLock = <T>(options: ConnectionOptions, work: (sql: Sql) => Promise<T>): Promise<T> =>
  transact(options, "select 'bridge_position'::regclass", work);

const ignore = (): void => undefined;

/** The server can end a new connection before the pool's promise has delivered it. That error needs a listener too. */
const ignoreErrors = (client: EventEmitter): void => void client.on("error", ignore);

/** An error closes the connection, which rolls back its transaction. */
const transact = async <T>(options: ConnectionOptions, first: string, work: (sql: Sql) => Promise<T>): Promise<T> => {
  const { pool, signal } = options;
  const limit = TimeLimit.of(pool, options.timeoutMs);
  if (pool instanceof EventEmitter && !pool.listeners("connect").includes(ignoreErrors))
    pool.on("connect", ignoreErrors);
  const connecting = pool.connect();
  const client = await limit.waitForServer(connecting, signal).catch((error: unknown) => {
    connecting.then((late) => late.release(), ignore);
    throw error;
  });
  // A lost connection fails the next query. Without a listener, it would also end the process.
  client.on?.("error", ignore);
  const query = async (text: string, values: unknown[]): Promise<unknown[]> =>
    (await limit.waitForStatement(client.query(text, values), signal)).rows;
  try {
    const begun = client.query(`${beginning(options, limit.statementMs)}; ${first}`, []);
    await limit.waitForServer(begun, signal).catch(explainMissingTables);
    const result = await work({
      run: async (text, ...values) => void (await query(text, values)),
      select: async (text, ...values) => {
        const rows = await query(`with result as (${text}) select json_agg(result)::text as json from result`, values);
        return JSON.parse((rows[0] as { json: string | null }).json ?? "[]");
      },
    });
    await query("commit", []);
    client.off?.("error", ignore);
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
};

/**
 * All settings end with the transaction, as PgBouncer requires. With `row_security` off, a policy causes an error
 * instead of hiding rows. Commits must be durable, because retention relies on them. The timeouts release the bridge's
 * lock if the server never learns that the bridge has given up. Compiling a batch's statement takes longer than running
 * it.
 */
const beginning = ({ searchPath }: ConnectionOptions, statementMs: number): string =>
  `begin isolation level read committed;
   set local row_security = off;
   set local jit = off;
   ${searchPath === undefined ? "" : `select set_config('search_path', E'${searchPath.replace(/['\\]/g, "$&$&")}', true);`}
   select set_config(name, value, true) from (values
     ('synchronous_commit', 'off', 'on'),
     ('statement_timeout', '0', '${2 * statementMs}'),
     ('idle_in_transaction_session_timeout', '0', '${2 * statementMs}')
   ) as settings (name, unset, value) where current_setting(name) = unset`;

const UNDEFINED_TABLE = "42P01";

const explainMissingTables = (error: unknown): never => {
  if (error instanceof Error && "code" in error && error.code === UNDEFINED_TABLE)
    error.message += `. Run POSTGRES_BRIDGE_SQL, grant usage on its schema, and name that schema in the role's search path or in the option "searchPath".`;
  throw error;
};
