import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { stripVTControlCharacters } from "node:util";

/** A terminal that prints nothing for this long has hung, or is waiting for an answer. */
const SILENCE_MS_MAX = 15 * 60_000;

/** An interactive zsh with its default settings, in a pseudo-terminal. It runs the pasted commands, and then exits. */
export class Terminal {
  #child;
  #commands;
  #output = "";
  #changes = new EventEmitter();
  /** @type {number | string | undefined} */
  #exitCode;

  /**
   * @param {string} commands
   * @param {import("node:child_process").SpawnOptions & { setUp: string }} options
   */
  constructor(commands, { setUp, ...options }) {
    this.#commands = commands;
    const args = ["--quiet", "--return", "--flush", "--command", `${setUp}; exec zsh -f -i`, "/dev/null"];
    this.#child = spawn("script", args, { ...options, stdio: ["pipe", "pipe", "inherit"] });
    const close = () => this.close();
    const timer = setTimeout(close, SILENCE_MS_MAX);
    process.once("exit", close);
    this.#child.stdout.setEncoding("utf8").on("data", (text) => {
      this.#output += text;
      timer.refresh();
      this.#changes.emit("change");
    });
    this.#child.once("close", (code, signal) => {
      clearTimeout(timer);
      process.off("exit", close);
      this.#exitCode = code ?? signal;
      this.#changes.emit("change");
    });
    // zsh reads up to the closing brace before it runs anything, so no command can consume the next one as its input.
    this.type(`{ setopt err_exit\n${commands}\n}; exit\n`);
  }

  /** Everything that the terminal has shown, without colours. */
  get output() {
    return stripVTControlCharacters(this.#output).replaceAll("\r", "");
  }

  /** @param {string} keys */
  type(keys) {
    this.#child.stdin.write(keys);
  }

  /**
   * Waits until the output matches, and throws if the commands end first.
   *
   * @param {RegExp} pattern
   */
  async waitFor(pattern) {
    while (!pattern.test(this.output)) {
      if (this.#exitCode !== undefined) throw new Error(`${this.#commands} ended before it printed ${pattern}.`);
      await once(this.#changes, "change");
    }
  }

  /** Waits for the last command, and returns the output. Throws if a command has failed. */
  async finish() {
    while (this.#exitCode === undefined) await once(this.#changes, "change");
    if (this.#exitCode !== 0) throw new Error(`${this.#commands} exited with ${this.#exitCode}.`);
    return this.output;
  }

  /** Closes the terminal, which sends SIGHUP to the commands that still run in it. */
  close() {
    this.#child.kill("SIGKILL");
  }
}
