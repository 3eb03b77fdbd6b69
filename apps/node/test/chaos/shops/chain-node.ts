import { appendFileSync, mkdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { ConflictJson } from "@concordat/http-api/json";
import { type CommandResult, runProcess } from "../../testing/command.js";
import { DaemonProcess } from "../../testing/daemon.js";
import { fetchOnce } from "../../testing/http.js";
import { TestNode } from "../../testing/node.js";
import type { Row } from "./ledger.js";
import type { Timeline } from "./timeline.js";

/** `RestartSec` in the packaged systemd unit. */
const RESTART_DELAY_MS = 2_000;
const REPEAT_DELAY_MS = 5_000;
const MEMORY_PROBE = fileURLToPath(new URL("memory-probe.cjs", import.meta.url));

export interface NodeSettings {
  readonly name: string;
  readonly directory: string;
  readonly syncPort: number;
  /** The address of the sync route, behind the link that `wifi` names. */
  readonly syncUrl: string;
  /** The areas that a shop holds. A hub holds all areas. */
  readonly areas?: readonly string[];
  /** The script of the application that embeds this node, unless the node is a daemon. */
  readonly application?: string;
  /** The exit code after a graceful stop, which is 143 in Next.js. The default is 0. */
  readonly stopExitCode?: number;
  readonly usesPostgres?: boolean;
  /** Whether the node reports its memory to `memoryFile` after each SIGUSR2. */
  readonly hasMemoryProbe: boolean;
}

/** Returns the name of the link between a node and its tablets. */
export const wifi = ({ name }: { readonly name: string }): string => `${name} Wi-Fi`;

/** A hub or a shop in its own process. The run fails if the process exits without being told to. */
export class ChainNode {
  readonly name: string;
  /** Reaches the node's admin socket and its configuration. */
  readonly admin: TestNode;
  /** The address at which the other nodes reach a hub. */
  origin: string | undefined;
  isRepeatingCommand = false;
  #process: DaemonProcess | undefined;

  /** @param command The path to the installed `concordat` script. */
  constructor(
    readonly settings: NodeSettings,
    readonly command: string,
    private readonly timeline: Timeline,
  ) {
    mkdirSync(settings.directory, { recursive: true });
    this.name = settings.name;
    this.admin = TestNode.inDirectory(settings.directory, 0, settings.name);
  }

  get pid(): number | undefined {
    return this.#process?.pid;
  }

  get configName(): string {
    return this.settings.application ? "settings.json" : "server.toml";
  }

  get memoryFile(): string {
    return `${this.settings.directory}.memory`;
  }

  async start(): Promise<void> {
    const { application = this.command, directory, hasMemoryProbe, usesPostgres } = this.settings;
    if (this.timeline.hasEnded) throw new Error(`${this.name} was not started, because the run has ended.`);
    const probe = {
      NODE_OPTIONS: `--require ${JSON.stringify(MEMORY_PROBE)}`,
      CONCORDAT_CHAOS_MEMORY_FILE: this.memoryFile,
    };
    const started = new DaemonProcess(directory, [], hasMemoryProbe ? probe : {}, [], application);
    this.#process = started;
    const exited = started.exited().finally(() => appendFileSync(`${directory}.log`, started.stderr));
    try {
      await started.ready();
    } catch (error) {
      // A node cannot start while PostgreSQL is unreachable, and systemd then starts it again.
      if (!usesPostgres || (await exited) !== 1) throw error;
      this.timeline.record(`  ${this.name} cannot start yet, ${started.lastWords}`);
      await this.timeline.pass(RESTART_DELAY_MS);
      return this.start();
    }
    this.timeline.watch(
      exited.then(() => {
        if (this.#process === started) throw new Error(`${this.name} exited unexpectedly, ${started.lastWords}`);
      }),
    );
  }

  async stop(signal: "SIGTERM" | "SIGKILL" = "SIGTERM"): Promise<void> {
    const running = this.#process;
    if (running === undefined) return;
    this.#process = undefined;
    const exited = running.stop(signal);
    // A process that hangs in its shutdown must not outlive the run.
    this.timeline.failure.catch(() => running.signal("SIGKILL"));
    if ((await exited) !== (this.settings.stopExitCode ?? 0) && signal === "SIGTERM")
      throw new Error(`${this.name} did not stop cleanly, ${running.lastWords}`);
  }

  signal(signal: "SIGSTOP" | "SIGCONT" | "SIGUSR2"): void {
    this.#process?.signal(signal);
  }

  /** Runs a command, and returns its result even if it fails. */
  async attempt(...args: string[]): Promise<CommandResult> {
    const { application, directory: cwd } = this.settings;
    const result = await runProcess([...args, ...(application ? ["-c", "./data"] : [])], {
      cwd,
      program: this.command,
    });
    const failure = result.exitCode === 0 ? "" : ` exited with ${result.exitCode}: ${result.stdout}${result.stderr}`;
    this.timeline.record(`  ${this.name}: concordat ${args.join(" ").slice(0, 80)}${failure.trimEnd()}`);
    return result;
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(...args: string[]): Promise<string> {
    const { exitCode, stderr, stdout } = await this.attempt(...args);
    if (exitCode !== 0) throw new Error(`${args[0]} on ${this.name} exited with ${exitCode}: ${stdout}${stderr}`);
    return stdout;
  }

  /** Repeats a command that a fault elsewhere can interrupt, until the command succeeds. */
  async runPatiently(...args: string[]): Promise<string> {
    try {
      return await this.timeline.until(`${args[0]} succeeds on ${this.name}`, async () => {
        if (this.isRepeatingCommand) await this.timeline.pass(REPEAT_DELAY_MS);
        return this.run(...args).catch((error: unknown) => {
          this.isRepeatingCommand = true;
          throw error;
        });
      });
    } finally {
      this.isRepeatingCommand = false;
    }
  }

  async conflicts(): Promise<readonly ConflictJson[]> {
    return (await this.admin.ask<{ conflicts: ConflictJson[] }>("GET", "/v1/conflicts")).conflicts;
  }

  async rows(): Promise<Row[]> {
    const { body, status } = await fetchOnce({ socketPath: this.admin.socketPath, path: "/v1/export" });
    if (status !== 200) throw new Error(`The export of ${this.name} failed with status ${status}: ${body}`);
    return parseExport(body);
  }
}

export const parseExport = (text: string): Row[] =>
  text
    .split("\n")
    .filter(Boolean)
    .map((line) => {
      const row: Row = JSON.parse(line);
      if (row.uuid === undefined) throw new Error(`The export was interrupted: ${line}`);
      return row;
    });
