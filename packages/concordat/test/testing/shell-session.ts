import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

const BLOCK_TIMEOUT_MS = 60_000;

/** A bash session that runs a guide's code blocks in order, as a reader would paste them. */
export class ShellSession {
  readonly #shell: ChildProcess;
  readonly #closed: Promise<unknown>;
  #output = "";
  #blocks = 0;

  constructor(cwd: string, path: string) {
    this.#shell = spawn("bash", ["--noprofile", "--norc"], {
      cwd,
      // Use a separate process group, so that background processes can be stopped together with the shell.
      detached: true,
      env: { ...process.env, PATH: `${path}:${process.env.PATH}`, CONCORDAT_CONFIG: "" },
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#closed = once(this.#shell, "close");
    for (const stream of [this.#shell.stdout, this.#shell.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => {
        this.#output += text;
      });
    }
    this.#shell.stdin?.write("set -euo pipefail\n");
  }

  /** Runs a block to completion. If one of its commands fails, rejects with all output so far. */
  async run(code: string): Promise<void> {
    this.#blocks += 1;
    const mark = `end of block ${this.#blocks}`;
    this.#shell.stdin?.write(`${code}\necho "${mark}"\n`);
    const until = performance.now() + BLOCK_TIMEOUT_MS;
    const isOver = (): boolean => this.#output.includes(mark) || this.#shell.exitCode !== null;
    while (!isOver() && performance.now() < until) {
      await Promise.race([this.#closed, new Promise((resolve) => setTimeout(resolve, 20))]);
    }
    if (!this.#output.includes(mark)) throw new Error(`This block failed:\n${code}\n\nOutput so far:\n${this.#output}`);
  }

  /** Runs a block repeatedly until it succeeds. */
  async eventually(code: string): Promise<void> {
    await this.run(`until (set -e\n${code}\n); do sleep 0.1; done`);
  }

  async end(): Promise<void> {
    this.#shell.stdin?.end();
    if (this.#shell.pid !== undefined) {
      try {
        process.kill(-this.#shell.pid, "SIGKILL");
      } catch {
        // All processes in the group have already exited.
      }
    }
    await this.#closed;
  }
}
