import pg from "pg";
import { parseBytea } from "./bytea.js";
import { sqlState } from "./medium-error.js";
import type { ServerAddress } from "./server-address.js";
import { type Encryption, encryptionsToTry } from "./ssl-mode.js";
import { socketFolders, userName, variable } from "./this-machine.js";

const CONNECT_TIMEOUT_MS = 10_000;
const PORT_DEFAULT = 5432;
const BYTEA = 17;

/** Type parsers that return `bytea` as bytes and everything else as strings. */
const TYPES = { getTypeParser: (oid: number) => (oid === BYTEA ? parseBytea : (text: string) => text) };

/**
 * Connects like libpq, with TLS as `sslmode` specifies. Of several hosts, it uses the first that is not a standby. If
 * all attempts fail, it rejects with the most informative error, preferring one from a server that responded.
 */
export const connectedClient = async (
  address: ServerAddress,
  purpose: string,
  timeoutMs = CONNECT_TIMEOUT_MS,
): Promise<pg.Client> => {
  const failures: unknown[] = [];
  const hosts = hostsOf(address);
  for (const { host, port } of hosts) {
    const ways = host.startsWith("/") ? [false as const] : encryptionsToTry(address.parameters, isThisMachine(host));
    for (const ssl of ways) {
      const client = clientFor(address, { host, port, ssl }, { purpose, timeoutMs });
      client.on("error", () => undefined);
      try {
        await client.connect();
        if (hosts.length > 1) await refuseStandby(client, host);
        return client;
      } catch (error) {
        await client.end().catch(() => undefined);
        failures.push(error);
        if (!isAboutEncryption(error)) break;
      }
    }
  }
  throw failures.reduce((one, other) => (saysLess(other) < saysLess(one) ? other : one));
};

const isThisMachine = (host: string): boolean => /^(localhost|127\.[\d.]+|::1)$/.test(host);

/**
 * Returns the hosts to try. Like libpq, it falls back to the environment variables and then to the Unix socket. If
 * `PGHOST` is not set, `localhost` is tried last.
 */
const hostsOf = ({ hosts, parameters }: ServerAddress): readonly { readonly host: string; readonly port: number }[] => {
  const portGiven = Number(parameters.get("port") || variable("PGPORT") || PORT_DEFAULT);
  const named = hosts.filter(({ host }) => host !== "");
  if (named.length > 0) return named.map(({ host, port = portGiven }) => ({ host, port }));
  const others = variable("PGHOST")?.split(",") ?? [...socketFolders(portGiven), "localhost"];
  return others.map((host) => ({ host, port: portGiven }));
};

/** Rejects a standby server. The error has no SQLSTATE, so callers retry until one of the hosts is promoted. */
const refuseStandby = async (client: pg.Client, host: string): Promise<void> => {
  const { rows } = await client.query({ text: "SELECT pg_is_in_recovery()", rowMode: "array" });
  if (rows[0]?.[0] === "t") throw new Error(`${host} is a standby, and no other host accepts writes`);
};

/** The SQLSTATE for a connection that `pg_hba.conf` does not allow for this user, database, address and encryption. */
const REFUSED_BY_RULES = "28000";

/**
 * Ranks an error, with 0 as the most informative. Server errors rank first, except for rejections by `pg_hba.conf`.
 * Network errors and missing TLS support rank last.
 */
const saysLess = (error: unknown): number => {
  const state = sqlState(error);
  if (state !== undefined) return state === REFUSED_BY_RULES ? 2 : 0;
  const { code, message } = error as NodeJS.ErrnoException;
  return code !== undefined || /not support SSL|timeout/.test(message) ? 3 : 1;
};

/**
 * Returns whether an error may be due to TLS: the server does not offer it, or `pg_hba.conf` requires or forbids it.
 */
const isAboutEncryption = (error: unknown): boolean =>
  sqlState(error) === REFUSED_BY_RULES || /\b(ssl|tls)\b/i.test(error instanceof Error ? error.message : "");

const clientFor = (
  { parameters }: ServerAddress,
  server: { readonly host: string; readonly port: number; readonly ssl: Encryption },
  { purpose, timeoutMs }: { readonly purpose: string; readonly timeoutMs: number },
): pg.Client => {
  const user = parameters.get("user") || variable("PGUSER") || userName();
  const password = parameters.get("password");
  const options = parameters.get("options");
  const config = {
    ...server,
    ...(user && { user }),
    ...(password && { password }),
    ...(options && { options }),
    database: parameters.get("dbname") || variable("PGDATABASE") || user,
    sslnegotiation: (server.ssl && parameters.get("sslnegotiation")) || "postgres",
    enableChannelBinding: parameters.get("channel_binding") === "require",
    application_name: `concordat ${purpose}`,
    connectionTimeoutMillis: timeoutMs,
    keepAlive: true,
    types: TYPES as pg.CustomTypesConfig,
  };
  return new pg.Client(config as pg.ClientConfig);
};
