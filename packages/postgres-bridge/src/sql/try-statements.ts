import type { Sql } from "./sql-transaction.js";

/** A statement with one parameter of type `text`. It returns a JSON array or NULL, and does nothing if passed NULL. */
export interface Statement {
  readonly text: string;
  readonly value: string;
}

/** A statement's parameter as UUIDs. Outside a subquery, a sequential scan would parse the text again for each row. */
export const GIVEN_UUIDS = "array(select unnest($1::uuid[]))";

/**
 * Runs each list of statements atomically, all in one round trip. Returns the error of each list whose data PostgreSQL
 * rejects, and throws any other error.
 *
 * @param onResult receives each element of the arrays that the successful statements return.
 * @param lockWaitMs how long a statement waits for a locked row, before its list fails with the error `LOCKED`.
 */
export const tryStatements = async <Result>(
  sql: Sql,
  attempts: readonly (readonly Statement[])[],
  onResult: (result: Result) => void,
  lockWaitMs?: number,
): Promise<(string | undefined)[]> => {
  if (attempts.every(({ length }) => length === 0)) return attempts.map(() => undefined);
  // In Base64, a character that the database's encoding lacks fails only its own attempt.
  const encoded = attempts.map((statements) =>
    statements.map(({ text, value }) => ({ text, value: Buffer.from(value).toString("base64"), lockWaitMs })),
  );
  const outcomes = await sql.select<{ results: Result[]; error: string | null }>(
    "select results::json, error from bridge_try($1)",
    JSON.stringify(encoded),
  );
  for (const { results } of outcomes) for (const result of results) onResult(result);
  return outcomes.map(({ error }) => error ?? undefined);
};
