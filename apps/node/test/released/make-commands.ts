import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { request } from "node:http";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";

const CLI = `${process.argv[2]}/dist/cli.mjs`;

interface EndedCommand {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const runConcordat = async (directory: string, args: readonly string[]): Promise<EndedCommand> => {
  const child = spawn(process.execPath, [CLI, ...args], { cwd: directory, stdio: ["ignore", "pipe", "pipe"] });
  let stdout = "";
  let stderr = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  const [exitCode] = await once(child, "close");
  return { exitCode, stdout, stderr };
};

/** Runs a command and returns its stdout. Throws unless the command exits with one of `exitCodes`. */
export const concordat = async (
  directory: string,
  args: readonly string[],
  exitCodes: readonly (number | null)[] = [0],
): Promise<string> => {
  const { exitCode, stdout, stderr } = await runConcordat(directory, args);
  if (exitCodes.includes(exitCode)) return stdout;
  throw new Error(`concordat ${args.join(" ")} exited with ${exitCode}:\n${stdout}${stderr}`);
};

/** Starts the daemon, and resolves once it is ready. */
export const startServer = async (directory: string): Promise<ChildProcess> => {
  const child = spawn(process.execPath, [CLI, "server"], { cwd: directory, stdio: ["ignore", "pipe", "pipe"] });
  let log = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    log += text;
  });
  await Promise.race([
    once(child.stdout, "data"),
    once(child, "exit").then(() => Promise.reject(new Error(`The server in ${directory} exited:\n${log}`))),
  ]);
  return child;
};

export const stopServer = async (server: ChildProcess): Promise<void> => {
  const exited = once(server, "exit");
  server.kill("SIGTERM");
  await exited;
};

/** Returns the answer to a GET request on the admin socket of the node in `directory`. */
export const readAdminRoute = (directory: string, path: string): Promise<string> =>
  new Promise((resolve, reject) => {
    const socketPath = join(directory, "data/concordat.sock");
    request({ socketPath, path, agent: false }, (response) => resolve(readText(response)))
      .on("error", reject)
      .end();
  });

export const until = async <T>(what: string, read: () => Promise<T | undefined>): Promise<T> => {
  for (const deadline = performance.now() + 60_000; performance.now() < deadline;) {
    const value = await read();
    if (value !== undefined) return value;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`Timed out waiting until ${what}.`);
};
