import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createLogger, type Daemon, startDaemon } from "@concordat/daemon";
import { loadConfig } from "@concordat/daemon/files";
import { CLI, cleanEnvironment } from "./command.js";
import { eventually } from "./eventually.js";

export interface LogLine {
  readonly level: string;
  readonly event?: string;
  readonly msg: string;
  readonly [field: string]: unknown;
}

const LAST_LINES = 20;
/**
 * A generous startup timeout. A daemon that cannot start exits, so a slow daemon is probably just waiting for CPU time.
 */
const STARTS_WITHIN_MS = 200_000;

abstract class LoggingDaemon {
  stderr = "";

  /** Returns the complete log lines that have been written so far. */
  log(): LogLine[] {
    return this.stderr
      .split("\n")
      .slice(0, -1)
      .filter((line) => line.startsWith("{"))
      .map((line) => JSON.parse(line) as LogLine);
  }

  /** Returns the lines that are not JSON, which a log collector would lose. */
  otherLines(): string[] {
    return this.stderr.split("\n").filter((line) => line !== "" && !line.startsWith("{"));
  }

  /** Waits for the first log line of this event that matches `accepts`. */
  async logged(event: string, accepts: (line: LogLine) => boolean = () => true, withinMs?: number): Promise<LogLine> {
    const find = (): LogLine | undefined => this.log().find((line) => line.event === event && accepts(line));
    return (await eventually(find, (line) => line !== undefined, withinMs)) as LogLine;
  }

  /** The daemon's exit status and last log lines, for the output of a failed test. */
  get lastWords(): string {
    return [
      `exit status: ${this.end ?? "still running"}`,
      ...this.stderr.trimEnd().split("\n").slice(-LAST_LINES),
    ].join("\n");
  }

  protected abstract readonly end: string | number | undefined;
}

/** A daemon in the test's own process, which starts about twenty times faster than a separate process. */
export class DaemonHere extends LoggingDaemon {
  #daemon: Daemon | undefined;
  protected end: number | undefined;

  async start(file: string): Promise<void> {
    // Use the same umask as the command line does.
    process.umask(0o077);
    const config = await loadConfig(file);
    const write = (line: string): void => {
      this.stderr += line;
    };
    this.#daemon = await startDaemon({ config, file, logger: createLogger(config.logLevel, { write }) });
  }

  async stop(): Promise<number> {
    await this.#daemon?.close();
    this.end = 0;
    return 0;
  }
}

export class DaemonProcess extends LoggingDaemon {
  readonly #child: ChildProcess;
  readonly #exit: Promise<number | null>;
  stdout = "";

  /**
   * @param launcher A command prefix that starts the daemon.
   * @param program The path to the `concordat` script of another version.
   */
  constructor(
    cwd: string,
    args: readonly string[] = [],
    environment: Readonly<Record<string, string>> = {},
    launcher: readonly string[] = [],
    program: string = CLI,
  ) {
    super();
    const env = cleanEnvironment(environment);
    const [command, ...words] = [...launcher, process.execPath, program, "server", ...args];
    this.#child = spawn(command as string, words, { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    this.#child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      this.stdout += text;
    });
    this.#child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      this.stderr += text;
    });
    this.#exit = once(this.#child, "close").then(([code]) => code as number | null);
  }

  /** Resolves with the first line on stdout. Rejects with stderr if the daemon exits first. */
  async ready(): Promise<string> {
    const exited = this.#exit.then((code) => {
      throw new Error(`The daemon exited with ${code} before it was ready:\n${this.stderr}`);
    });
    await Promise.race([
      eventually(
        () => this.stdout,
        (text) => text.includes("\n"),
        STARTS_WITHIN_MS,
      ),
      exited,
    ]);
    exited.catch(() => {});
    return this.stdout.slice(0, this.stdout.indexOf("\n"));
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  protected get end(): string | number | undefined {
    return this.#child.signalCode ?? this.#child.exitCode ?? undefined;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Resolves with the exit code, or with null if a signal ended the process. */
  exited(): Promise<number | null> {
    return this.#exit;
  }

  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<number | null> {
    this.signal(signal);
    return this.#exit;
  }
}
