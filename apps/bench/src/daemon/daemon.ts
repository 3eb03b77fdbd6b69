import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdirSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { freePort } from "../../../node/test/testing/free-port.js";

export const CLI = join(
  dirname(createRequire(import.meta.url).resolve("@concordat/node/package.json")),
  "dist",
  "cli.cjs",
);

export class Daemon {
  readonly #directory: string;
  readonly origin: string;
  #process: ChildProcess | undefined;

  private constructor(directory: string, origin: string) {
    this.#directory = directory;
    this.origin = origin;
  }

  static async create(directory: string): Promise<Daemon> {
    mkdirSync(directory, { recursive: true });
    const daemon = new Daemon(directory, `repl://localhost:${await freePort()}`);
    await daemon.run(["init", "--origin", daemon.origin]);
    return daemon;
  }

  /** Creates two daemons that replicate with each other. */
  static async createPair(directory: string): Promise<readonly [Daemon, Daemon]> {
    const [left, right] = await Promise.all([
      Daemon.create(join(directory, "left")),
      Daemon.create(join(directory, "right")),
    ]);
    const [ofLeft, ofRight] = await Promise.all([left.certificate(), right.certificate()]);
    left.addPartner(right.origin, ofRight);
    right.addPartner(left.origin, ofLeft);
    return [left, right];
  }

  get socketPath(): string {
    return join(this.#directory, "data", "concordat.sock");
  }

  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  async certificate(): Promise<string> {
    const line = await this.run(["show-replication-certificate"]);
    return line.replace(/^certificate: /, "").trim();
  }

  /** Appends lines to `server.toml`. They take effect on the next start. */
  configure(lines: string): void {
    appendFileSync(this.#configFile, `\n${lines}\n`);
  }

  addPartner(origin: string, certificate: string): void {
    this.configure(`[replication."${origin}"]\ntype = "mutual-pull"\npartner_cert = ${certificate}`);
  }

  /** Starts the daemon, and resolves once it is ready. */
  async start(): Promise<void> {
    this.#process = spawn(process.execPath, [CLI, "server", "-c", this.#configFile], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    await once(this.#process.stdout as NonNullable<ChildProcess["stdout"]>, "data");
  }

  async stop(): Promise<void> {
    const running = this.#process;
    if (running === undefined || running.exitCode !== null) return;
    const exited = once(running, "exit");
    running.kill("SIGTERM");
    await exited;
  }

  /** Returns the time in milliseconds to run a command, including process startup. */
  async timeOf(args: readonly string[]): Promise<number> {
    const started = performance.now();
    await this.run(args);
    return performance.now() - started;
  }

  /** Runs a command and returns its output. Throws if the command fails. */
  async run(args: readonly string[], input = ""): Promise<string> {
    const child = spawn(process.execPath, [CLI, ...args, "-c", this.#configFile], { stdio: ["pipe", "pipe", "pipe"] });
    const output = { stdout: "", stderr: "" };
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      output.stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      output.stderr += text;
    });
    child.stdin.end(input);
    const [exitCode] = await once(child, "close");
    if (exitCode !== 0) throw new Error(`concordat ${args.join(" ")} exited with ${exitCode}: ${output.stderr}`);
    return output.stdout;
  }

  get #configFile(): string {
    return join(this.#directory, "server.toml");
  }
}
