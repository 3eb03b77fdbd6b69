import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import pg from "pg";
import { pause } from "../system-time.js";
import { freePort, type PostgresServer, startPostgres } from "./postgres-server.js";

/**
 * A server that is configured like a managed PostgreSQL service, with mandatory TLS and an administrator who is not a
 * superuser.
 */
export interface HostedPostgres {
  /** The address of a database that was created with the SQL in the guide. It does not include a user name. */
  readonly address: string;
  readonly user: string;
  /** A password with characters that have a special meaning in URLs. */
  readonly password: string;
  /** Starts a connection pooler in front of the server, and returns its address. */
  startPool(mode: "session" | "transaction" | "statement"): Promise<string>;
  stop(): Promise<void>;
}

/** The path of PgBouncer in Debian's package. */
export const PGBOUNCER = "/usr/sbin/pgbouncer";
const USER = "shop";
const PASSWORD = "p#s?s%w&r:d=1";

/**
 * Starts a server and runs `setUp`, the guide's SQL, as the administrator. Returns `undefined` if PostgreSQL is not
 * installed.
 */
export const startHostedPostgres = async (setUp: string): Promise<HostedPostgres | undefined> => {
  const server = await startPostgres({ fsync: false });
  if (server === undefined) return undefined;
  const { port } = new URL(server.url);
  const data = await dataOf(server);
  const folder = dirname(data);
  await server.query("CREATE ROLE administrator LOGIN CREATEROLE CREATEDB");
  const administrator = new pg.Client({ connectionString: server.url.replace("concordat@", "administrator@") });
  await administrator.connect();
  // Use a different role name, because the test server already has a role named concordat.
  const statements = setUp
    .replaceAll("concordat", USER)
    .replace("'…'", `'${PASSWORD}'`)
    .split(/;(?:\s*--.*)?\n/);
  for (const statement of statements.filter((text) => text.trim() !== "")) await administrator.query(statement);
  await administrator.end();

  certificate(folder, statSync(data));
  await server.query(`ALTER SYSTEM SET ssl_cert_file = '${folder}/tls.crt'`);
  await server.query(`ALTER SYSTEM SET ssl_key_file = '${folder}/tls.key'`);
  await server.query("ALTER SYSTEM SET ssl = on");
  writeFileSync(join(data, "pg_hba.conf"), "hostssl all all 127.0.0.1/32 scram-sha-256\n");
  await server.query("SELECT pg_reload_conf()");

  const pools: (() => Promise<void>)[] = [];
  return {
    address: `127.0.0.1:${port}/${USER}`,
    user: USER,
    password: PASSWORD,
    startPool: async (mode) => {
      const pool = await startPool(folder, port, mode);
      pools.push(pool.stop);
      return `127.0.0.1:${pool.port}/${USER}`;
    },
    stop: async () => {
      await Promise.all(pools.map((stop) => stop()));
      await server.stop();
    },
  };
};

const dataOf = async (server: PostgresServer): Promise<string> => {
  const [row] = await server.query("SHOW data_directory");
  return String(row?.data_directory);
};

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

const certificate = (folder: string, { uid, gid }: Owner): void => {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "tls.key"];
  const names = ["-subj", "/CN=server", "-addext", "subjectAltName=DNS:localhost"];
  const args = ["req", "-x509", ...key, "-out", "tls.crt", "-days", "2", ...names];
  execFileSync("openssl", args, { cwd: folder, stdio: "ignore" });
  for (const name of ["tls.key", "tls.crt"]) chownSync(join(folder, name), uid, gid);
};

const startPool = async (folder: string, serverPort: string, mode: string) => {
  const port = await freePort();
  const file = join(folder, `pgbouncer-${port}.ini`);
  const settings = {
    listen_addr: "127.0.0.1",
    listen_port: port,
    unix_socket_dir: "",
    pool_mode: mode,
    auth_type: "scram-sha-256",
    auth_file: `${folder}/users`,
    client_tls_sslmode: "require",
    client_tls_cert_file: `${folder}/tls.crt`,
    client_tls_key_file: `${folder}/tls.key`,
    server_tls_sslmode: "require",
    logfile: `${file}.log`,
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key} = ${value}\n`);
  writeFileSync(join(folder, "users"), `"${USER}" "${PASSWORD}"\n`);
  writeFileSync(file, `[databases]\n* = host=127.0.0.1 port=${serverPort}\n[pgbouncer]\n${lines.join("")}`);
  const { uid, gid } = statSync(folder);
  for (const path of [join(folder, "users"), file]) chownSync(path, uid, gid);
  const pool = spawn(PGBOUNCER, ["-q", file], { uid, gid, stdio: "ignore" });
  const ended = once(pool, "exit");
  const log = (): string => (existsSync(`${file}.log`) ? readFileSync(`${file}.log`, "utf8") : "");
  while (!/process up|listening/.test(log())) {
    if (pool.exitCode !== null) throw new Error(`PgBouncer did not start: ${log()}`);
    await pause(20);
  }
  const stop = async (): Promise<void> => {
    pool.kill("SIGKILL");
    await ended;
  };
  return { port, stop };
};
