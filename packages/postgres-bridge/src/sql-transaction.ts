import type { PostgresBridgeOptions } from "./bridge-options.js";

/** Runs a statement, and returns its rows. */
export type Sql = <Row>(text: string, ...values: unknown[]) => Promise<Row[]>;

/**
 * With `row_security` off, a policy causes an error instead of hiding rows. Commits must be durable, because retention
 * relies on them. The lock allows one transaction at a time, so that older values never overwrite newer values.
 */
const BEGIN = `begin isolation level read committed;
  set local row_security = off;
  select set_config('synchronous_commit', 'on', true) where current_setting('synchronous_commit') = 'off';
  select pg_advisory_xact_lock('bridge_position'::regclass::oid::bigint)`;

/** Runs `work` in a transaction that holds the bridge's lock. */
export const inTransaction = <T>(pool: PostgresBridgeOptions["pool"], work: (sql: Sql) => Promise<T>): Promise<T> =>
  withConnection(pool, async (sql) => {
    await sql(BEGIN);
    const result = await work(sql);
    await sql("commit");
    return result;
  });

/** Runs `work` on a connection of the pool. An error closes the connection, which rolls back its transaction. */
export const withConnection = async <T>(
  pool: PostgresBridgeOptions["pool"],
  work: (sql: Sql) => Promise<T>,
): Promise<T> => {
  const client = await pool.connect();
  // A lost connection fails the next query. Without a listener, it would also end the process.
  const ignore = (): void => undefined;
  client.on?.("error", ignore);
  try {
    const result = await work(
      async <Row>(text: string, ...values: unknown[]) => (await client.query(text, values)).rows as Row[],
    );
    client.off?.("error", ignore);
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
};

/** A statement with one parameter of type `text`. It returns a JSON array or NULL, and does nothing if passed NULL. */
export interface Statement {
  readonly text: string;
  readonly value: string;
}

/**
 * Runs each list of statements atomically, all in one round trip. Returns the error of each list whose data PostgreSQL
 * rejects, and throws any other error.
 *
 * @param onResult receives each element of the arrays that the successful statements return.
 */
export const tryStatements = async <Result>(
  sql: Sql,
  attempts: readonly (readonly Statement[])[],
  onResult: (result: Result) => void,
): Promise<(string | undefined)[]> => {
  // In Base64, a character that the database's encoding lacks fails only its own attempt.
  const encoded = attempts.map((statements) =>
    statements.map(({ text, value }) => ({ text, value: Buffer.from(value).toString("base64") })),
  );
  const outcomes = await sql<{ results: string; error: string | null }>(
    "select results, error from bridge_try($1)",
    JSON.stringify(encoded),
  );
  for (const { results } of outcomes) for (const result of JSON.parse(results)) onResult(result);
  return outcomes.map(({ error }) => error ?? undefined);
};
