import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  chownSync,
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "./eventually.js";
import { freePort } from "./free-port.js";
import { POSTGRES_PROGRAMS, psql } from "./psql.js";

const PATRONI = "/usr/bin/patroni";
const ETCD = "/usr/bin/etcd";

export const HAS_PATRONI = POSTGRES_PROGRAMS !== undefined && existsSync(PATRONI) && existsSync(ETCD);

/**
 * Whether Patroni runs with its default timeouts, as in the campaign `failover`. A failover then starts when the dead
 * primary's lease in etcd expires. Otherwise the timeouts are so long that a busy machine cannot cause a failover, and
 * `killPrimary` revokes the lease instead of waiting for it to expire.
 */
const HAS_DEFAULT_TIMEOUTS = process.env.CONCORDAT_PATRONI_TIMEOUTS === "default";
const LONG_TIMEOUTS = { ttl: 900, retry_timeout: 300, loop_wait: 2 };
const WAIT_MS = 400_000;
const SCOPE = "concordat";

export type Replication = "synchronous" | "asynchronous";

/** One PostgreSQL server and the Patroni process that manages it. */
interface Member {
  readonly name: string;
  readonly address: string;
  readonly dataDirectory: string;
  readonly patroni: ChildProcess;
}

/** One etcd and several PostgreSQL servers under Patroni, all on loopback ports. */
export class PatroniCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), "concordat-patroni-"));
  /** PostgreSQL refuses to run as root. */
  readonly #user = process.getuid?.() === 0 ? { uid: idOfPostgres("-u"), gid: idOfPostgres("-g") } : undefined;
  readonly #members: Member[] = [];
  #etcd: ChildProcess | undefined;
  #etcdAddress = "";

  constructor(private readonly replication: Replication) {}

  /**
   * A URL that lists every server. The initial primary is listed first, so a client has to skip it after a failover.
   */
  get url(): string {
    return `postgres://postgres@${this.#members.map(({ address }) => address).join()}/postgres`;
  }

  /** The last lines of every log, for the output of a failed test. */
  get lastWords(): string {
    const logs = readdirSync(this.#directory).filter((name) => name.endsWith(".log"));
    const tailOf = (name: string): string[] => readFileSync(join(this.#directory, name), "utf8").split("\n").slice(-25);
    return logs.flatMap((name) => [`${name}:`, ...tailOf(name)]).join("\n");
  }

  /** Starts the cluster, and resolves when a standby is ready to be promoted. Call `stop` even if this rejects. */
  async start(): Promise<void> {
    if (this.#user !== undefined) chownSync(this.#directory, this.#user.uid, this.#user.gid);
    await this.#startEtcd();
    await this.#startMember("first");
    await this.#until(async () => (await this.#etcdKey("leader"))?.value === "first");
    // In strict synchronous mode, the new primary needs a standby of its own before it can commit.
    const standbys = this.replication === "synchronous" ? ["second", "third"] : ["second"];
    for (const name of standbys) await this.#startMember(name);
    const streaming = "SELECT 1 FROM pg_stat_replication WHERE state = 'streaming'";
    await this.#until(async () => (await this.query(streaming)).length === standbys.length);
    if (this.replication === "asynchronous") return;
    await this.#until(async () => {
      const state = (await this.#etcdKey("sync"))?.value ?? "";
      return standbys.every((name) => state.includes(name));
    });
  }

  /** Runs SQL on the current primary, and returns one string per row. */
  async query(sql: string): Promise<string[]> {
    const output = await psql(`${this.url}?target_session_attrs=primary`, sql, "--tuples-only", "--no-align");
    return output.split("\n").filter((line) => line !== "");
  }

  /** Waits until the standby has every commit so far, and then stops later commits from reaching the standby. */
  async interruptReplication(): Promise<void> {
    const [position] = await this.query("SELECT pg_current_wal_lsn()");
    const caughtUp = `SELECT 1 FROM pg_stat_replication WHERE flush_lsn >= '${position}'`;
    await this.#until(async () => (await this.query(caughtUp)).length > 0);
    await this.query("ALTER ROLE replicator NOLOGIN; SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
    await this.#until(async () => (await this.query("SELECT 1 FROM pg_stat_replication")).length === 0);
  }

  /** Kills the primary together with its Patroni process, and resolves when Patroni has promoted a standby. */
  async killPrimary(): Promise<void> {
    const leader = await this.#etcdKey("leader");
    const primary = this.#members.find(({ name }) => name === leader?.value);
    if (primary === undefined) throw new Error("The cluster has no primary.");
    await killMember(primary);
    if (!HAS_DEFAULT_TIMEOUTS) await this.#askEtcd("lease/revoke", { ID: leader?.lease });
    await this.#until(async () => (await this.query("SELECT 1")).length === 1);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map(killMember));
    if (this.#etcd !== undefined) await kill(this.#etcd);
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 10 });
  }

  async #startEtcd(): Promise<void> {
    this.#etcdAddress = await freeAddress();
    const [client, peer] = [`http://${this.#etcdAddress}`, `http://${await freeAddress()}`];
    this.#etcd = this.#spawn("etcd", ETCD, [
      `--data-dir=${join(this.#directory, "etcd")}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=default=${peer}`,
    ]);
    await this.#until(async () => (await this.#etcdKey("leader")) === undefined);
  }

  async #startMember(name: string): Promise<void> {
    const [address, api] = [await freeAddress(), await freeAddress()];
    const dataDirectory = join(this.#directory, name);
    const isSynchronous = this.replication === "synchronous";
    const config = {
      scope: SCOPE,
      name,
      restapi: { listen: api, connect_address: api },
      etcd3: { host: this.#etcdAddress },
      watchdog: { mode: "off" },
      bootstrap: {
        dcs: {
          ...(!HAS_DEFAULT_TIMEOUTS && LONG_TIMEOUTS),
          synchronous_mode: isSynchronous,
          synchronous_mode_strict: isSynchronous,
          // Patroni then promotes the standby that is furthest ahead, so the other standby can follow it without
          // `pg_rewind`.
          synchronous_node_count: 2,
          // Promote a standby no matter how far it lags behind.
          maximum_lag_on_failover: 2 ** 40,
        },
        initdb: [{ encoding: "UTF8" }, { locale: "C" }, "no-sync"],
      },
      postgresql: {
        listen: address,
        connect_address: address,
        data_dir: dataDirectory,
        bin_dir: POSTGRES_PROGRAMS,
        pgpass: `${dataDirectory}.pgpass`,
        use_pg_rewind: true,
        basebackup: [{ checkpoint: "fast" }, "no-sync"],
        parameters: { unix_socket_directories: this.#directory, shared_buffers: "16MB" },
        pg_hba: ["local all all trust", "host all all 127.0.0.1/32 trust", "host replication all 127.0.0.1/32 trust"],
        authentication: { superuser: { username: "postgres" }, replication: { username: "replicator" } },
      },
    };
    // JSON is valid YAML.
    writeFileSync(`${dataDirectory}.yml`, JSON.stringify(config));
    if (this.#user !== undefined) chownSync(`${dataDirectory}.yml`, this.#user.uid, this.#user.gid);
    this.#members.push({ name, address, dataDirectory, patroni: this.#spawn(name, PATRONI, [`${dataDirectory}.yml`]) });
  }

  #spawn(name: string, program: string, args: readonly string[]): ChildProcess {
    const log = openSync(join(this.#directory, `${name}.log`), "a");
    const env = { PATH: process.env.PATH, HOME: this.#directory };
    const child = spawn(program, args, { ...this.#user, cwd: this.#directory, env, stdio: ["ignore", log, log] });
    closeSync(log);
    return child;
  }

  async #etcdKey(name: string): Promise<{ readonly value: string; readonly lease: string } | undefined> {
    const key = btoa(`/service/${SCOPE}/${name}`);
    const { kvs: [found] = [] } = await this.#askEtcd<{ kvs?: { value: string; lease: string }[] }>("kv/range", {
      key,
    });
    return found && { value: atob(found.value), lease: found.lease };
  }

  async #askEtcd<T>(path: string, body: object): Promise<T> {
    const response = await fetch(`http://${this.#etcdAddress}/v3/${path}`, {
      method: "POST",
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(`etcd responded with status ${response.status}: ${await response.text()}`);
    return (await response.json()) as T;
  }

  /** Waits for a condition. An error is treated as "not yet", because servers refuse connections while they start. */
  async #until(holds: () => Promise<boolean>): Promise<void> {
    await eventually(
      () => holds().catch(String),
      (result) => result === true,
      WAIT_MS,
    );
  }
}

const idOfPostgres = (option: string): number => Number(execFileSync("id", [option, "postgres"]));

const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`;

const kill = async (child: ChildProcess): Promise<void> => {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, "exit");
  child.kill("SIGKILL");
  await exited;
};

/** Kills a member as a power failure would, so that no session can finish its commit or notify its client. */
const killMember = async ({ patroni, dataDirectory }: Member): Promise<void> => {
  await kill(patroni);
  const pidFile = join(dataDirectory, "postmaster.pid");
  const postmaster = Number.parseInt(textOf(pidFile), 10);
  if (!(postmaster > 0) || !signal(postmaster, "SIGSTOP")) return;
  for (const pid of childrenOf(postmaster)) signal(pid, "SIGKILL");
  // Unlike SIGKILL, an immediate shutdown releases the shared memory. It does not write any data.
  signal(postmaster, "SIGQUIT");
  signal(postmaster, "SIGCONT");
  await eventually(
    () => existsSync(pidFile),
    (exists) => !exists,
  );
};

/** Sends a signal, and returns whether the process existed. */
const signal = (pid: number, name: NodeJS.Signals): boolean => {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
};

const childrenOf = (parent: number): number[] =>
  readdirSync("/proc")
    .map(Number)
    .filter((pid) => pid > 0 && textOf(`/proc/${pid}/status`).includes(`\nPPid:\t${parent}\n`));

/** Reads a file that can disappear at any time. */
const textOf = (path: string): string => {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
};
