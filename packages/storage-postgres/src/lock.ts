import { StorageError } from "@concordat/storage";
import type { Connection } from "./connection.js";
import { sqlState } from "./medium-error.js";

const LOCK_NOT_AVAILABLE = "55P03";

/**
 * Locks the schema until the session ends, or throws `storage_locked`. It waits up to `waitMs`, because the server may
 * take a while to notice that the previous holder was killed.
 */
export const lockPlace = async (connection: Connection, schema: string, waitMs: number): Promise<void> => {
  try {
    await connection.run(`SET lock_timeout = ${Math.max(1, Math.ceil(waitMs))}`);
    await connection.rows(`SELECT pg_advisory_lock(${LOCK_KEY})`, [schema]);
    await connection.run("SET lock_timeout = 0");
  } catch (error) {
    if (sqlState(error) !== LOCK_NOT_AVAILABLE) throw error;
    throw new StorageError(
      "storage_locked",
      `Schema ${schema} is already in use by ${await holderOf(connection, schema)}. Close it there, or use a different schema.`,
    );
  }
};

/**
 * The advisory lock key for a schema. Advisory locks are scoped to one database, so the key omits the database name.
 */
const LOCK_KEY = "hashtextextended('concordat/' || $1, 0)";

const holderOf = async (connection: Connection, schema: string): Promise<string> => {
  const [holder] = await connection.rows<{ pid: string; client: string | null }>(
    `SELECT a.pid, host(a.client_addr) AS client FROM pg_locks l JOIN pg_stat_activity a USING (pid)
     WHERE l.locktype = 'advisory' AND l.granted
       AND (l.classid::bigint << 32 | l.objid::bigint) = ${LOCK_KEY}`,
    [schema],
  );
  return holder === undefined
    ? "another session"
    : `a client at ${holder.client ?? "a unix socket"} (server process ${holder.pid})`;
};
