import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** The time allowed for any one step. It is generous, because emulators on a busy machine are slow. */
const STEP_TIMEOUT_MS = 600_000;

const CLI = "node_modules/concordat/packages/concordat/dist/cli.cjs";

let outputCount = 0;

/** A program, such as `node` or `wine node.exe`, that runs in one directory. */
export class Runtime {
  #running = new Set();

  constructor(directory, command, env = {}) {
    Object.assign(this, { directory, command, env });
  }

  /** Starts the program. Its output goes to files, because Node.js under Wine cannot write to a Linux pipe. */
  start(...args) {
    outputCount += 1;
    const files = ["out", "err"].map((name) => join(this.directory, `${outputCount}.${name}`));
    const descriptors = files.map((file) => openSync(file, "a"));
    const [file, ...rest] = [...this.command, ...args];
    const env = { ...process.env, ...this.env };
    const child = spawn(file, rest, { cwd: this.directory, env, stdio: ["ignore", ...descriptors] });
    for (const descriptor of descriptors) closeSync(descriptor);
    let status;
    child.on("error", (error) => (status ??= error.message)).on("exit", (code, signal) => (status ??= code ?? signal));
    const stdout = () => readFileSync(files[0], "utf8");
    const failure = (what) =>
      new Error(`${[file, ...rest].join(" ")} ${what}:\n${stdout()}\n${readFileSync(files[1], "utf8")}`);
    const wait = async (isDone) => {
      if (await becomes(isDone)) return;
      child.kill("SIGKILL");
      throw failure("timed out");
    };
    const started = {
      /** Waits until stdout matches `pattern`, and returns the match. */
      printed: async (pattern) => {
        await wait(() => status !== undefined || pattern.test(stdout()));
        const match = pattern.exec(stdout());
        if (match === null) throw failure(`exited with ${status} before it printed ${pattern}`);
        return match;
      },
      /** Waits until the program exits with `expected`, and returns its stdout. */
      ended: async (expected = 0) => {
        await wait(() => status !== undefined);
        if (status !== expected) throw failure(`exited with ${status} instead of ${expected}`);
        return stdout();
      },
      kill: async () => {
        child.kill("SIGKILL");
        await wait(() => status !== undefined);
      },
    };
    this.#running.add(started);
    return started;
  }

  run(...args) {
    return this.start(...args).ended();
  }

  /** Returns the `concordat` command for the node in the subdirectory `name`. */
  node(name) {
    const start = (...args) => this.start(CLI, ...args, "-c", `${name}/server.toml`);
    const run = (...args) => start(...args).ended();
    const serve = async () => {
      const daemon = start("server");
      await daemon.printed(/^ready /m);
      return daemon;
    };
    const receives = async (title) => {
      if (!(await becomes(async () => (await run("export")).includes(`"${title}"`))))
        throw new Error(`The entry "${title}" did not reach the node ${name}:\n${await run("status")}`);
    };
    return { start, run, serve, receives, put: (title) => run("entry", "put", JSON.stringify({ title })) };
  }

  /** Kills the programs that are still running. */
  async killAll() {
    for (const started of this.#running) await started.kill();
    this.#running.clear();
  }
}

export const nativeRuntime = (directory) => new Runtime(directory, [process.execPath]);

/** Installs npm packages into a new project in `directory`. */
export const install = async (directory, ...args) => {
  mkdirSync(directory);
  writeFileSync(join(directory, "package.json"), '{ "private": true, "type": "module" }\n');
  await new Runtime(directory, ["npm"]).run(
    "install",
    "--prefer-offline",
    "--ignore-scripts",
    "--no-audit",
    "--no-fund",
    ...args,
  );
};

/** Starts a Linux node with one entry, and returns the node and a token for joining it. */
export const startInviter = async (linux, name) => {
  const inviter = linux.node(name);
  await inviter.run("init", "--origin", await freeOrigin());
  await inviter.serve();
  await inviter.put("before the join");
  const [token] = /cj1_\S+/.exec(await inviter.run("invite"));
  return { inviter, token };
};

export const freeOrigin = () =>
  new Promise((resolve) => {
    const server = createServer().listen(0, "127.0.0.1", () => {
      const { port } = server.address();
      server.close(() => resolve(`repl://127.0.0.1:${port}`));
    });
  });

const becomes = async (isDone) => {
  const deadline = performance.now() + STEP_TIMEOUT_MS;
  while (!(await isDone())) {
    if (performance.now() > deadline) return false;
    await sleep(50);
  }
  return true;
};
