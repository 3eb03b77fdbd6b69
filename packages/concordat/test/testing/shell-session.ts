import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

const BLOCK_TIMEOUT_MS = 300_000;

/** A bash session that runs a guide's code blocks in order, as a reader would paste them. */
export class ShellSession {
  readonly #shell: ChildProcess;
  readonly #closed: Promise<unknown>;
  /** Everything that the session has printed on stdout and stderr. */
  #output = "";
  /** The stdout of the current block. */
  #stdout = "";
  #blocks = 0;

  constructor(cwd: string, path: string) {
    this.#shell = spawn("bash", ["--noprofile", "--norc"], {
      cwd,
      // Use a separate process group, so that background processes can be stopped together with the shell.
      detached: true,
      env: { ...process.env, PATH: `${path}:${process.env.PATH}`, CONCORDAT_CONFIG: undefined },
      stdio: ["pipe", "pipe", "pipe"],
    });
    this.#closed = once(this.#shell, "close");
    for (const stream of [this.#shell.stdout, this.#shell.stderr]) {
      stream?.setEncoding("utf8").on("data", (text: string) => {
        this.#output += text;
      });
    }
    this.#shell.stdout?.on("data", (text: string) => {
      this.#stdout += text;
    });
    this.#shell.stdin?.write("set -euo pipefail\n");
  }

  /**
   * Runs a block to completion, and returns its stdout. If one of its commands fails, rejects with all output so far.
   */
  async run(code: string): Promise<string> {
    this.#blocks += 1;
    const marker = `end of block ${this.#blocks}\n`;
    this.#stdout = "";
    // The shell reads its commands from stdin, so the code block must not read from stdin.
    this.#shell.stdin?.write(`{\n${code}\n} < /dev/null\nprintf '${marker}'\n`);
    const until = performance.now() + BLOCK_TIMEOUT_MS;
    const isOver = (): boolean => this.#stdout.includes(marker) || this.#shell.exitCode !== null;
    while (!isOver() && performance.now() < until) {
      await Promise.race([this.#closed, new Promise((resolve) => setTimeout(resolve, 20))]);
    }
    if (!this.#stdout.includes(marker))
      throw new Error(`This block failed:\n${code}\n\nOutput so far:\n${this.#output}`);
    return this.#stdout.slice(0, this.#stdout.indexOf(marker));
  }

  /**
   * Runs a block in a subshell, and returns its stdout. A failure is reported in the result and does not end the
   * session.
   */
  async attempt(code: string): Promise<{ readonly succeeded: boolean; readonly stdout: string }> {
    const output = await this.run(`set +e\n(set -e\n${code}\n)\nprintf ' %s' $?\nset -e`);
    return { succeeded: output.endsWith(" 0"), stdout: output.slice(0, output.lastIndexOf(" ")) };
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
