import { StorageError } from "@concordat/storage";
import { isError } from "@concordat/storage/internal";
import pg from "pg";
import { type AuthenticationPolicy, authenticationPolicy, connectWithPolicy } from "./authentication.js";
import { parseBytea } from "./bytea.js";
import { sqlState } from "./medium-error.js";
import { type ServerAddress, unusableAddress } from "./server-address.js";
import { type Encryption, encryptionsToTry, isLoopback } from "./ssl-mode.js";
import { passwordInFile, socketFolders, userName, variable } from "./this-machine.js";

const CONNECT_TIMEOUT_MS = 10_000;
/** The longest delay that a timer accepts. */
const TIMER_MS_MAX = 2 ** 31 - 1;
const PORT_DEFAULT = 5432;
const BYTEA = 17;

/** Type parsers that return `bytea` as bytes and everything else as strings. */
const TYPES = { getTypeParser: (oid: number) => (oid === BYTEA ? parseBytea : (text: string) => text) };

/** One of the servers listed in a connection string. */
export interface Host {
  readonly host: string;
  readonly port: number;
  readonly hostaddr?: string;
}

/** A connected client, and the host that accepted it. */
export interface Connected {
  readonly client: pg.Client;
  readonly host: Host;
}

/** Opens connections like libpq does, and remembers which of several hosts is the primary. */
export class Connector {
  readonly #policy: AuthenticationPolicy;
  readonly #timeoutMs: number;
  #primary: Host | undefined;

  /** Throws a `StorageError` if a parameter has an invalid value. */
  constructor(
    private readonly address: ServerAddress,
    timeoutMsMax = TIMER_MS_MAX,
  ) {
    this.#policy = authenticationPolicy(address.parameters);
    this.#timeoutMs = Math.min(connectTimeoutMs(address), timeoutMsMax);
  }

  /**
   * Connects to the primary. It starts with the host that was the primary last time, so that a dead host delays only
   * the first connection. If all hosts fail, it rejects with the most informative error.
   */
  async connect(purpose: string): Promise<Connected> {
    const failures: unknown[] = [];
    const isLast = ({ host, port, hostaddr }: Host): number =>
      Number(host === this.#primary?.host && port === this.#primary.port && hostaddr === this.#primary.hostaddr);
    for (const host of hostsOf(this.address).sort((one, other) => isLast(other) - isLast(one))) {
      let client: pg.Client | undefined;
      try {
        client = await this.connectTo(host, purpose);
        await this.#assertPrimary(client, host);
        this.#primary = host;
        return { client, host };
      } catch (error) {
        await client?.end().catch(() => undefined);
        failures.push(error);
      }
    }
    throw mostInformative(failures);
  }

  /** Connects to one host, whether it is a primary or a standby, using TLS as specified by `sslmode`. */
  async connectTo(host: Host, purpose: string): Promise<pg.Client> {
    const failures: unknown[] = [];
    for (const ssl of this.#encryptionsFor(host)) {
      const client = this.#clientFor(host, ssl, purpose);
      client.on("error", () => undefined);
      try {
        await connectWithPolicy(client, this.#policy);
        return client;
      } catch (error) {
        await client.end().catch(() => undefined);
        failures.push(error);
        if (!isAboutEncryption(error)) break;
      }
    }
    throw mostInformative(failures);
  }

  /**
   * Runs a short query during connection setup, and returns the rows of its last statement. It rejects after the
   * connection timeout, because a host can die right after it has accepted a client.
   */
  async ask(client: pg.Client, text: string, values: readonly unknown[] = []): Promise<readonly unknown[][]> {
    const query = { text, values: [...values], rowMode: "array" as const, query_timeout: this.#timeoutMs };
    return [await client.query(query)].flat().at(-1)?.rows ?? [];
  }

  /**
   * Rejects a standby, and with `target_session_attrs=read-write` also a read-only primary. The error has no SQLSTATE,
   * so callers retry until one of the hosts accepts writes.
   */
  async #assertPrimary(client: pg.Client, { host, port }: Host): Promise<void> {
    const [[isStandby, readOnly] = []] = await this.ask(
      client,
      "SELECT pg_is_in_recovery(), current_setting('transaction_read_only')",
    );
    if (isStandby === "t") throw new Error(`${host}:${port} is a standby, and no host in the URL accepts writes`);
    if (readOnly === "on" && this.address.parameters.get("target_session_attrs") === "read-write")
      throw new Error(`${host}:${port} is read-only, and no host in the URL accepts writes`);
  }

  #encryptionsFor({ host, hostaddr = host }: Host): readonly Encryption[] {
    const { parameters } = this.address;
    const ways = host.startsWith("/") ? [false as const] : encryptionsToTry(parameters, isLoopback(hostaddr));
    if (this.#policy.channelBinding !== "require") return ways;
    const encrypted = ways.filter((ssl) => ssl !== false);
    if (encrypted.length > 0) return encrypted;
    throw unusableAddress("channel_binding=require needs TLS. Connect over TCP with sslmode=require");
  }

  #clientFor({ host, port, hostaddr }: Host, ssl: Encryption, purpose: string): pg.Client {
    const { parameters } = this.address;
    const user = parameters.get("user") || variable("PGUSER") || userName();
    // The driver can read the password file itself, but has deprecated that.
    const password = parameters.get("password") || variable("PGPASSWORD") || passwordInFile;
    const options = parameters.get("options");
    const config = {
      host,
      port,
      ssl,
      ...(user && { user }),
      password,
      ...(options && { options }),
      database: parameters.get("dbname") || variable("PGDATABASE") || user,
      sslnegotiation: (ssl && parameters.get("sslnegotiation")) || "postgres",
      enableChannelBinding: ssl !== false && this.#policy.channelBinding !== "disable",
      application_name: `concordat ${purpose}`,
      connectionTimeoutMillis: this.#timeoutMs,
      keepAlive: true,
      types: TYPES as pg.CustomTypesConfig,
    };
    const client = new pg.Client(config as pg.ClientConfig);
    if (hostaddr !== undefined) redirect(client, hostaddr);
    return client;
  }
}

/**
 * Makes a client connect to an IP address. The driver has no option for this, and the client must still use the host
 * name to verify the certificate and to look up the password.
 */
const redirect = ({ connection }: pg.Client, ip: string): void => {
  const socket = connection.stream as unknown as { connect(port: number, host: string): unknown };
  const connect = socket.connect.bind(socket);
  socket.connect = (port) => connect(port, ip);
};

/**
 * Reads `connect_timeout`. Unlike in libpq, 0 selects the default, because waiting forever would prevent a failover.
 */
const connectTimeoutMs = ({ parameters }: ServerAddress): number => {
  const seconds = parameters.get("connect_timeout") || variable("PGCONNECT_TIMEOUT") || "0";
  if (!/^-?\d+$/.test(seconds.trim()))
    throw unusableAddress(`connect_timeout=${seconds} is not valid. Use a whole number of seconds`);
  return Number(seconds) > 0 ? Number(seconds) * 1_000 : CONNECT_TIMEOUT_MS;
};

/**
 * Returns the hosts to try. Like libpq, it falls back to the environment variables and then to the Unix socket. If
 * `PGHOST` is not set, `localhost` is tried last.
 */
const hostsOf = ({ hosts, parameters }: ServerAddress): Host[] => {
  const portDefault = Number(variable("PGPORT") || PORT_DEFAULT);
  const named = hosts.filter(({ host }) => host !== "");
  if (named.length > 0) return named.map(({ port = portDefault, ...names }) => ({ ...names, port }));
  const port = Number(parameters.get("port") || portDefault);
  const others = variable("PGHOST")?.split(",") ?? [...socketFolders(port), "localhost"];
  return others.map((host) => ({ host, port }));
};

/** The SQLSTATE for a connection that `pg_hba.conf` does not allow for this user, database, address and encryption. */
const REFUSED_BY_RULES = "28000";

const mostInformative = (failures: readonly unknown[]): unknown =>
  failures.reduce((one, other) => (saysLess(other) < saysLess(one) ? other : one));

/**
 * Ranks an error, with 0 as the most informative. Server errors rank first, except for rejections by `pg_hba.conf`.
 * Network errors and missing TLS support rank last.
 */
const saysLess = (error: unknown): number => {
  if (error instanceof StorageError) return 0;
  const state = sqlState(error);
  if (state !== undefined) return state === REFUSED_BY_RULES ? 2 : 0;
  const { code, message } = error as NodeJS.ErrnoException;
  return code !== undefined || /not support SSL|timeout/.test(message) ? 3 : 1;
};

/**
 * Returns whether an error may be due to TLS: the server does not offer it, or `pg_hba.conf` requires or forbids it.
 */
const isAboutEncryption = (error: unknown): boolean =>
  sqlState(error) === REFUSED_BY_RULES || /\b(ssl|tls)\b/i.test(isError(error) ? error.message : "");
