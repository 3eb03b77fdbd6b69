import { StorageError } from "@concordat/storage";
import { Connector } from "./connector.js";
import { endsSession, toStorageError } from "./medium-error.js";
import { refuseSharedSessions } from "./refuse-shared-sessions.js";
import { parseAddress, schemaOf, serverName } from "./server-address.js";

/** The result of `probePostgres`. */
export type PostgresProbe =
  | { readonly kind: "ready" }
  /**
   * The server is unreachable from here, does not accept writes at the moment, or needs a password that the node's user
   * may have in a file or variable.
   */
  | { readonly kind: "unclear"; readonly message: string }
  /** A node cannot start until this problem is fixed. */
  | { readonly kind: "refused"; readonly message: string };

const CONNECT_TIMEOUT_MS = 3_000;

/**
 * Checks whether a node could start on the server at `url`. It changes nothing, and does not check the schema's lock.
 */
export const probePostgres = async (url: string): Promise<PostgresProbe> => {
  let doing = "Cannot use the PostgreSQL server";
  try {
    const address = parseAddress(url);
    doing = `Cannot use ${serverName(address)}`;
    const connector = new Connector(address, CONNECT_TIMEOUT_MS);
    const connected = await connector.connect("probe");
    const { client } = connected;
    try {
      await refuseSharedSessions(connector, connected);
      const schema = schemaOf(address);
      const [[lacksSchema, readOnly] = []] = await connector.ask(
        client,
        `SELECT to_regnamespace(quote_ident($1)) IS NULL AND NOT has_database_privilege(current_database(), 'CREATE'),
           current_setting('transaction_read_only')`,
        [schema],
      );
      if (readOnly === "on") {
        const message = `${doing}: the database is read-only. Turn off default_transaction_read_only before you start the node.`;
        return { kind: "unclear", message };
      }
      if (lacksSchema !== "t") return { kind: "ready" };
      const remedy = `CREATE SCHEMA "${schema}" AUTHORIZATION "${client.user}"`;
      return {
        kind: "refused",
        message: `${doing}: the user is not allowed to create the schema. As the database owner, run: ${remedy}`,
      };
    } finally {
      await client.end().catch(() => undefined);
    }
  } catch (error) {
    const { message } = toStorageError(error, doing);
    const isUnclear = !(error instanceof StorageError) && endsSession(error) && !/sslrootcert/.test(message);
    return { kind: isUnclear ? "unclear" : "refused", message };
  }
};
