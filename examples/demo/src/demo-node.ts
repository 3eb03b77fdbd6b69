import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync } from "node:fs";
import { appendFile, mkdir, readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { type ReservedPort, reservePort } from "./reserved-port.js";

export interface Finished {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

const manifest = createRequire(import.meta.url).resolve("@concordat/node/package.json");
export const CLI = join(dirname(manifest), "dist", "cli.cjs");
const READY_TIMEOUT_MS = 30_000;

/** A node in the demo, consisting of a directory with a server.toml and a daemon. */
export class DemoNode {
  readonly directory: string;
  #daemon: ChildProcess | undefined;
  #reserved: ReservedPort | undefined;

  constructor(
    readonly name: string,
    parent: string,
  ) {
    this.directory = join(parent, name);
  }

  get origin(): string {
    if (this.#reserved === undefined) throw new Error(`Node ${this.name} has no port yet. Call reservePort first.`);
    return `repl://localhost:${this.#reserved.port}`;
  }

  get configFile(): string {
    return join(this.directory, "server.toml");
  }

  get logFile(): string {
    return join(this.directory, "server.log");
  }

  get pid(): number | undefined {
    return this.#daemon?.pid;
  }

  /** Chooses the node's port, and keeps other programs from taking it until the node joins or starts. */
  async reservePort(preferred: number): Promise<void> {
    this.#reserved = await reservePort(preferred);
  }

  /** Joins a cluster. The command listens on the node's port, and shows its progress in the terminal. */
  async join(token: string): Promise<void> {
    await this.#reserved?.release();
    const { exitCode } = await this.run(["join", token, "--origin", this.origin], { visible: true });
    if (exitCode !== 0) throw new Error(`concordat join exited with code ${exitCode}`);
  }

  async init(): Promise<void> {
    await mkdir(this.directory, { recursive: true });
    await this.succeed("init", "--origin", this.origin);
  }

  /** Returns the line that `show-replication-certificate` prints. */
  async certificateLine(): Promise<string> {
    return (await this.succeed("show-replication-certificate")).stdout.trim();
  }

  /** Adds a partner to server.toml, as the deployment guide describes. */
  async addPartner(partner: DemoNode, certificateLine: string): Promise<void> {
    const certificate = certificateLine.replace(/^certificate: /, "");
    const lines = [
      "",
      `[replication."${partner.origin}"]`,
      `type = "mutual-pull"`,
      `partner_cert = ${certificate}`,
      "",
    ];
    await appendFile(this.configFile, lines.join("\n"));
  }

  /** Starts the daemon and returns its `ready` line. The daemon outlives this process unless it is stopped. */
  async start(): Promise<string> {
    await this.#reserved?.release();
    const log = openSync(this.logFile, "a");
    const args = [CLI, "server", "-c", this.configFile];
    const daemon = spawn(process.execPath, args, { detached: true, stdio: ["ignore", "pipe", log] });
    this.#daemon = daemon;
    const line = await Promise.race([firstLine(daemon), once(daemon, "exit").then(() => undefined), timeout()]);
    if (line === undefined) throw new Error(`${this.name} did not start:\n${await readFile(this.logFile, "utf8")}`);
    return line;
  }

  /** Lets this process exit while the daemon keeps running. */
  release(): void {
    this.#daemon?.stdout?.destroy();
    this.#daemon?.unref();
  }

  /** Stops the daemon with SIGTERM, and waits for it to exit. */
  async stop(): Promise<void> {
    const daemon = this.#daemon;
    if (daemon === undefined || daemon.exitCode !== null || daemon.signalCode !== null) return;
    const exited = once(daemon, "exit");
    daemon.kill("SIGTERM");
    await exited;
  }

  /** Runs a `concordat` command on this node. If `visible` is true, its stderr is shown in the terminal. */
  async run(
    args: readonly string[],
    options: { readonly stdin?: string; readonly visible?: boolean } = {},
  ): Promise<Finished> {
    const child = spawn(process.execPath, [CLI, ...args, "-c", this.configFile], {
      stdio: ["pipe", "pipe", options.visible ? "inherit" : "pipe"],
    });
    const output = { stdout: "", stderr: "" };
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      output.stdout += text;
    });
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      output.stderr += text;
    });
    child.stdin?.on("error", () => undefined).end(options.stdin ?? "");
    const [exitCode] = (await once(child, "close")) as [number | null];
    return { exitCode: exitCode ?? 1, ...output };
  }

  /** Works like `run`, but throws if the command fails. */
  async succeed(...args: string[]): Promise<Finished> {
    const finished = await this.run(args);
    if (finished.exitCode === 0) return finished;
    throw new Error(
      `concordat ${args.join(" ")} on ${this.name} exited with ${finished.exitCode}:\n${finished.stderr}`,
    );
  }

  async json<T>(...args: string[]): Promise<T> {
    return JSON.parse((await this.succeed(...args, "--json")).stdout) as T;
  }

  /** Returns the daemon's peak memory in bytes, or `undefined` if the operating system does not report it. */
  async peakMemoryBytes(): Promise<number | undefined> {
    const status = await readFile(`/proc/${this.pid}/status`, "utf8").catch(() => "");
    const [, kibibytes] = /^VmHWM:\s+(\d+) kB$/m.exec(status) ?? [];
    return kibibytes === undefined ? undefined : Number(kibibytes) * 1024;
  }
}

const firstLine = (daemon: ChildProcess): Promise<string> =>
  new Promise((resolve) => {
    let text = "";
    daemon.stdout?.setEncoding("utf8").on("data", (part: string) => {
      text += part;
      if (text.includes("\n")) resolve(text.slice(0, text.indexOf("\n")));
    });
  });

const timeout = (): Promise<undefined> =>
  new Promise((resolve) => {
    setTimeout(() => resolve(undefined), READY_TIMEOUT_MS).unref();
  });
