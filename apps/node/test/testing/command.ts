import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, statSync } from "node:fs";
import { dirname, join, resolve as resolvePath } from "node:path";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { runCommand as runInProcess } from "@concordat/cli/testing";
import { vi } from "vitest";

export const CLI = fileURLToPath(new URL("../../dist/cli.cjs", import.meta.url));

export interface CommandResult {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly cwd: string;
  readonly stdin?: string | Uint8Array;
  readonly environment?: Readonly<Record<string, string>>;
  /** The path to the `concordat` script of another version. */
  readonly program?: string;
  /** A command prefix that runs the command on a simulated machine. */
  readonly machine?: readonly string[];
}

/**
 * Runs `concordat …` without a terminal. The command runs in this process if possible, which is about thirty times
 * faster than spawning it. A separate process is used for `server`, concurrent commands, other versions and commands on
 * a simulated machine.
 */
export const runCommand = async (args: readonly string[], options: CommandOptions): Promise<CommandResult> => {
  const isElsewhere = (options.program ?? CLI) !== CLI || (options.machine ?? []).length > 0;
  if (isRunningHere || args[0] === "server" || isElsewhere || mayChangeUser(args, options))
    return runProcess(args, options);
  isRunningHere = true;
  try {
    return await runHere(args, options);
  } finally {
    isRunningHere = false;
  }
};

let isRunningHere = false;

/** Detects a node of another user. A command would permanently turn the test's process into that user. */
const mayChangeUser = (args: readonly string[], { cwd }: CommandOptions): boolean => {
  if (process.getuid?.() !== 0) return false;
  const file = resolvePath(cwd, args.find((_, at) => args[at - 1] === "-c") ?? "server.toml");
  return [".", "data", "data/identity.pem"].some((name) => {
    const path = join(dirname(file), name);
    return existsSync(path) && statSync(path).uid !== 0;
  });
};

const runHere = async (
  args: readonly string[],
  { cwd, stdin = "", environment }: CommandOptions,
): Promise<CommandResult> => {
  const output = { stdout: "", stderr: "" };
  const { env, exitCode } = process;
  const ownDirectory = process.cwd();
  const ownStdin = Object.getOwnPropertyDescriptor(process, "stdin");
  const ownUmask = process.umask(0o077);
  const writes = (["stdout", "stderr"] as const).map((name) => {
    const decoder = new TextDecoder();
    return vi.spyOn(process[name], "write").mockImplementation((data) => {
      output[name] += typeof data === "string" ? data : decoder.decode(data, { stream: true });
      return true;
    });
  });
  try {
    process.chdir(cwd);
    process.env = cleanEnvironment(environment);
    process.exitCode = 0;
    Object.defineProperty(process, "stdin", { value: Readable.from([Buffer.from(stdin)]), configurable: true });
    await runInProcess(args, { uiDirectory: join(dirname(CLI), "ui") });
    return { ...output, exitCode: Number(process.exitCode) };
  } finally {
    process.chdir(ownDirectory);
    process.env = env;
    process.exitCode = exitCode;
    process.umask(ownUmask);
    if (ownStdin) Object.defineProperty(process, "stdin", ownStdin);
    for (const write of writes) write.mockRestore();
  }
};

export const runProcess = (
  args: readonly string[],
  { cwd, stdin, environment, program = CLI, machine = [] }: CommandOptions,
): Promise<CommandResult> =>
  new Promise((resolve, reject) => {
    const [command = "", ...words] = [...machine, process.execPath, program, ...args];
    const child = spawn(command, words, { cwd, env: cleanEnvironment(environment) });
    let stdout = "";
    let stderr = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      stdout += text;
    });
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr += text;
    });
    child.once("error", reject);
    child.once("close", (exitCode) => resolve({ exitCode, stdout, stderr }));
    // The command may exit before its input is written.
    child.stdin.on("error", () => {});
    child.stdin.end(stdin);
  });

/** Starts a command without waiting for it to finish. */
export const startCommand = (args: readonly string[], cwd: string): RunningCommand => {
  const child = spawn(process.execPath, [CLI, ...args], {
    cwd,
    env: cleanEnvironment(),
    stdio: ["ignore", "pipe", "pipe"],
  });
  const output = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const) {
    child[name].setEncoding("utf8").on("data", (text: string) => {
      output[name] += text;
    });
  }
  const exited = once(child, "close").then(([exitCode]) => ({ ...output, exitCode: exitCode as number | null }));
  return {
    output,
    exited,
    interrupt: () => void child.kill("SIGINT"),
    kill: () => void child.kill("SIGKILL"),
  };
};

export interface RunningCommand {
  readonly output: { readonly stdout: string; readonly stderr: string };
  readonly exited: Promise<CommandResult>;
  /** Sends Ctrl-C. */
  interrupt(): void;
  kill(): void;
}

/** Returns the environment without the developer's own settings. */
export const cleanEnvironment = (more: Readonly<Record<string, string>> = {}): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^(CONCORDAT_(?!TEST_MARKERS$)|NO_COLOR$|NODE_OPTIONS$)/.test(name),
    ),
  ),
  ...more,
});
