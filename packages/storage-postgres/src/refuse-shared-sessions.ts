import { StorageError } from "@concordat/storage";
import type pg from "pg";
import { connectedClient } from "./connected-client.js";
import { sqlState } from "./medium-error.js";
import type { ServerAddress } from "./server-address.js";

/**
 * Throws if the connection goes through a pooler in transaction mode. Such a pooler runs each transaction on an
 * arbitrary session, but a node's lock belongs to a single session. The check changes no session state, because other
 * clients may share it.
 *
 * It starts a transaction on a second connection. With such a pooler, either that transaction gets the session that
 * `client` just used, or `client` moves to a different session.
 */
export const refuseSharedSessions = async (client: pg.Client, address: ServerAddress): Promise<void> => {
  const first = await processOf(client);
  const other = await connectedClient(address, "watch").catch(() => undefined);
  // Skip the check if no second connection is available. The node reports that problem when it needs one.
  if (other === undefined) return;
  try {
    await other.query("BEGIN");
    if ((await processOf(other)) !== first && (await processOf(client)) === first) return;
  } catch (error) {
    // A pooler in statement mode rejects transactions.
    if (sqlState(error) === undefined || !/pool/i.test((error as Error).message)) throw error;
  } finally {
    await other.end().catch(() => undefined);
  }
  throw new StorageError(
    "store_io",
    "The URL points to a connection pool in transaction mode, but a node needs its own sessions. Use the server's direct connection URL, or a pool in session mode.",
  );
};

const processOf = async (client: pg.Client): Promise<unknown> => {
  const { rows } = await client.query({ text: "SELECT pg_backend_pid()", rowMode: "array" });
  return rows[0]?.[0];
};
