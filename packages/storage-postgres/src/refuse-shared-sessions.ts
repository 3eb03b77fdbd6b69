import { StorageError } from "@concordat/storage";
import type pg from "pg";
import type { Connected, Connector } from "./connector.js";
import { sqlState } from "./medium-error.js";

/**
 * A single round of the check can miss a busy transaction-mode pooler, if a third client borrows the session at just
 * that moment. That happens in about one round in three, so the chance that such a pooler passes all rounds is less
 * than one in a billion.
 */
const ROUNDS_BEHIND_POOLER = 24;

/**
 * Throws if the connection goes through a pooler in transaction mode. Such a pooler runs each transaction on an
 * arbitrary session, but a node's lock belongs to a single session. The check changes no session state, because other
 * clients may share it.
 *
 * Each round starts a transaction on a second connection. With such a pooler, either that transaction gets the session
 * that `client` just used, or `client` moves to a different session.
 */
export const refuseSharedSessions = async (connector: Connector, { client, host }: Connected): Promise<void> => {
  const processOf = async (one: pg.Client, before = ""): Promise<unknown> =>
    (await connector.ask(one, `${before}SELECT pg_backend_pid()`))[0]?.[0];
  const first = await processOf(client);
  // When a client connects, a pooler reports its own process ID instead of the server's.
  const isDirect = first === String((client as unknown as { readonly processID: number }).processID);
  const other = await connector.connectTo(host, "watch").catch(() => undefined);
  // Skip the check if no second connection is available. The node reports that problem later, when it needs another
  // connection.
  if (other === undefined) return;
  try {
    for (let round = 0; round < (isDirect ? 1 : ROUNDS_BEHIND_POOLER); round += 1) {
      if ((await processOf(other, "BEGIN; ")) === first || (await processOf(client)) !== first) throw sharedSessions();
      await connector.ask(other, "COMMIT");
    }
  } catch (error) {
    // A pooler in statement mode rejects transactions.
    throw sqlState(error) !== undefined && /pool/i.test((error as Error).message) ? sharedSessions() : error;
  } finally {
    await other.end().catch(() => undefined);
  }
};

const sharedSessions = (): StorageError =>
  new StorageError(
    "store_io",
    "The URL points to a connection pool in transaction mode, but a node needs its own sessions. Use the server's direct connection URL, or a pool in session mode.",
  );
