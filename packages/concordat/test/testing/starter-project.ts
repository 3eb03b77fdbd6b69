import { exec, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished } from "vitest";
import { TARBALLS } from "./pack.js";

const { NODE_ENV: _, NODE_PATH: __, ...inherited } = process.env;
const ENV = { ...inherited, npm_config_prefer_offline: "true" };

export const PATIENCE = { timeout: 180_000 };

/** A project that `create-concordat` has made from the tarballs. */
export class StarterProject {
  constructor(readonly directory: string) {}

  static async create(parent: string): Promise<StarterProject> {
    const { version } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"));
    const [creator, library] = ["create-concordat", "concordat"].map((name) =>
      join(TARBALLS, `${name}-${version}.tgz`),
    );
    await new StarterProject(parent).run(`npx --yes file:${creator} chain --concordat ${library}`);
    return new StarterProject(join(parent, "chain"));
  }

  /** Runs a shell command, and returns its standard output. */
  async run(line: string, env: NodeJS.ProcessEnv = {}): Promise<string> {
    return (await promisify(exec)(line, { cwd: this.directory, env: { ...ENV, ...env } })).stdout;
  }

  /** Starts a shell command, which is killed with its children at the end of the test. */
  start(line: string, env: NodeJS.ProcessEnv) {
    const child = spawn(line, { cwd: this.directory, env: { ...ENV, ...env }, shell: true, detached: true });
    let [output, isRunning] = ["", true];
    const closed = once(child, "close").finally(() => (isRunning = false));
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => (output += data));
    onTestFinished(async () => {
      if (isRunning) process.kill(-Number(child.pid), "SIGKILL");
      await closed;
    });
    const printed = (text: string, from = 0) => expect.poll(() => output.slice(from), PATIENCE).toContain(text);
    const press = async (key: string, answer = ""): Promise<void> => {
      child.stdin.write(key);
      await printed(answer, output.length);
    };
    return { closed, press, printed, output: () => output };
  }
}

/** Returns the first of `count` consecutive free ports, below the ports that the kernel and the other tests assign. */
export const freePortRange = async (count: number): Promise<number> => {
  for (let first = 9_200; ; first += count) {
    const servers = Array.from({ length: count }, (_, at) => createServer().listen(first + at, "127.0.0.1"));
    const outcomes = await Promise.allSettled(servers.map((server) => once(server, "listening")));
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    if (outcomes.every(({ status }) => status === "fulfilled")) return first;
  }
};
