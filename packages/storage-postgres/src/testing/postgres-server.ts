import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { access, chown, mkdtemp, readdir, rm } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { env, getuid } from "node:process";
import { promisify } from "node:util";
import pg from "pg";
import { pause } from "../system-time.js";

/** A PostgreSQL server for tests, on a loopback port and with its data in a temporary directory. */
export interface PostgresServer {
  /** The server's `postgres://…` URL, without a schema. */
  readonly url: string;
  /** The server's temporary directory. The data directory is its subdirectory `data`. */
  readonly directory: string;
  /** Runs one of PostgreSQL's programs, such as `pg_basebackup`, in `directory` and as the server's user. */
  runProgram(name: string, ...args: string[]): Promise<unknown>;
  /** Runs SQL on a new connection, and returns the rows. */
  query(sql: string): Promise<readonly Readonly<Record<string, unknown>>[]>;
  /** Simulates a crash, which drops all sessions and writes nothing more to disk. */
  crash(): Promise<void>;
  /** Restarts the server at the same address, with the data that survived the crash. */
  restart(): Promise<void>;
  /** Stops the server and removes its directory. */
  stop(): Promise<void>;
}

const run = promisify(execFile);

/** Options for `startPostgres`. */
export interface PostgresServerOptions {
  /**
   * Whether commits wait for the disk. Defaults to `true`. Without fsync, commits still survive if the server is
   * killed, and restarts are faster.
   */
  readonly fsync?: boolean;
  /** Further server settings, each as `name=value`. */
  readonly moreSettings?: readonly string[];
}

/** Starts a server from the installed PostgreSQL. Returns `undefined` if PostgreSQL is not installed. */
export const startPostgres = async ({
  fsync = true,
  moreSettings = [],
}: PostgresServerOptions = {}): Promise<PostgresServer | undefined> => {
  const programs = await findPrograms();
  if (programs === undefined) return undefined;
  const user = await unprivilegedUser();
  const directory = await mkdtemp(join(tmpdir(), "concordat-postgres-"));
  if (user !== undefined) await chown(directory, user.uid, user.gid);
  const data = join(directory, "data");
  // Skip syncing, because the data does not outlive the test.
  const initdb = ["-D", data, "-U", "concordat", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync"];
  await run(join(programs, "initdb"), initdb, { ...user, cwd: directory });
  const port = await freePort();
  const url = `postgres://concordat@127.0.0.1:${port}/postgres`;
  const settings = [
    "listen_addresses=127.0.0.1",
    `port=${port}`,
    `unix_socket_directories=${directory}`,
    `fsync=${fsync}`,
    ...moreSettings,
  ];
  const args = ["-D", data, ...settings.flatMap((setting) => ["-c", setting])];
  const start = async (): Promise<ChildProcess> => {
    const server = spawn(join(programs, "postgres"), args, { ...user, cwd: directory, stdio: "ignore" });
    await untilReady(url, server);
    return server;
  };
  let server = await start();
  const crash = async (): Promise<void> => {
    if (server.exitCode !== null || server.signalCode !== null) return;
    const ended = once(server, "exit");
    server.kill("SIGQUIT");
    await ended;
  };
  return {
    url,
    directory,
    runProgram: (name, ...words) => run(join(programs, name), words, { ...user, cwd: directory }),
    query: async (sql) => {
      const client = new pg.Client({ connectionString: url });
      await client.connect();
      const { rows } = await client.query(sql).finally(() => client.end());
      return rows;
    },
    crash,
    restart: async () => {
      server = await start();
    },
    stop: async () => {
      await crash();
      await rm(directory, { recursive: true, force: true });
    },
  };
};

/**
 * Looks for the PostgreSQL binaries in Debian's directories, on the `PATH` and in Homebrew's directory.
 * `CONCORDAT_POSTGRES_BIN` selects another directory.
 */
const findPrograms = async (): Promise<string | undefined> => {
  if (env.CONCORDAT_POSTGRES_BIN) return env.CONCORDAT_POSTGRES_BIN;
  const versions = await readdir("/usr/lib/postgresql").catch(() => [] as string[]);
  const folders = [
    ...versions
      .sort((one, other) => Number(other) - Number(one))
      .map((version) => `/usr/lib/postgresql/${version}/bin`),
    ...(env.PATH ?? "").split(delimiter),
    "/opt/homebrew/opt/postgresql/bin",
  ];
  for (const folder of folders) {
    if (await exists(join(folder, "initdb"), join(folder, "postgres"))) return folder;
  }
  return undefined;
};

const exists = (...files: string[]): Promise<boolean> =>
  Promise.all(files.map((file) => access(file))).then(
    () => true,
    () => false,
  );

/** Returns the `postgres` user if the tests run as root, because PostgreSQL refuses to run as root. */
const unprivilegedUser = async (): Promise<{ readonly uid: number; readonly gid: number } | undefined> => {
  if (getuid?.() !== 0) return undefined;
  const idOf = async (option: string): Promise<number> => Number((await run("id", [option, "postgres"])).stdout);
  return { uid: await idOf("-u"), gid: await idOf("-g") };
};

/** This limit is generous, because crash recovery can be slow on a busy disk. */
const READY_TRIES_MAX = 1_000;

const untilReady = async (url: string, server: ChildProcess): Promise<void> => {
  for (let tries = 0; tries < READY_TRIES_MAX && server.exitCode === null; tries += 1) {
    const client = new pg.Client({ connectionString: url });
    client.on("error", () => {});
    try {
      await client.connect();
      await client.end();
      return;
    } catch {
      await pause(50);
    }
  }
  throw new Error("The PostgreSQL test server did not start.");
};

export const freePort = async (): Promise<number> => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, "close");
  return port;
};
