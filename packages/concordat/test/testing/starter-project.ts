import { exec, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, vi } from "vitest";
import { TARBALLS } from "./pack.js";

const hoursAfterNoon = new Date().getUTCHours() - 12;

/** A time zone in which it is about noon, so that all sales of a test fall on one day. */
export const TIME_ZONE = `Etc/GMT${hoursAfterNoon < 0 ? "" : "+"}${hoursAfterNoon}`;

const TUTORIAL = new URL("../../../../docs/getting-started/shops.md", import.meta.url);
const GIT_IDENTITY = { GIT_AUTHOR_NAME: "Test", GIT_COMMITTER_NAME: "Test", EMAIL: "test@example.com" };

const { NODE_ENV: _, NODE_PATH: __, ...inherited } = process.env;
const ENV = {
  ...inherited,
  ...GIT_IDENTITY,
  TZ: TIME_ZONE,
  npm_config_prefer_offline: "true",
  npm_config_audit: "false",
};

export const PATIENCE = { timeout: 180_000 };

/** Registers work for the end of a test, or for the end of all tests that share a setup. */
export type OnEnd = (work: () => void | Promise<void>) => void;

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

  /** Inserts the added lines of each of the tutorial's diffs after that diff's first line. */
  async applyTutorialDiffs(): Promise<void> {
    const tutorial = await readFile(TUTORIAL, "utf8");
    for (const name of ["shared/kinds.ts", "till/screens/sell.tsx"]) {
      const file = join(this.directory, name);
      let code = await readFile(file, "utf8");
      for (const [, context = "", added = ""] of tutorial.matchAll(/```diff\n (.*\n)([^`]*)/g))
        code = code.replace(context, context + added.replace(/^\+/gm, ""));
      await writeFile(file, code);
    }
  }

  /** Starts a shell command, which is killed with its children at the end of the test. */
  start(line: string, env: NodeJS.ProcessEnv, onEnd: OnEnd = onTestFinished) {
    const child = spawn(line, { cwd: this.directory, env: { ...ENV, ...env }, shell: true, detached: true });
    let [output, isRunning] = ["", true];
    const closed = once(child, "close").finally(() => (isRunning = false));
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (data) => (output += data));
    const kill = async (): Promise<void> => {
      if (isRunning) process.kill(-Number(child.pid), "SIGKILL");
      await closed;
    };
    onEnd(kill);
    const printed = (text: string, from = 0) => vi.waitFor(() => expect(output.slice(from)).toContain(text), PATIENCE);
    const press = async (key: string, answer = ""): Promise<void> => {
      child.stdin.write(key);
      await printed(answer, output.length);
    };
    return { closed, kill, press, printed, output: () => output };
  }
}

export const editFile = async (file: string, from: string, to: string): Promise<void> => {
  const text = await readFile(file, "utf8");
  expect(text).toContain(from);
  await writeFile(file, text.replace(from, to));
};

/** Returns the first of `count` consecutive free ports, below the ports that the kernel and the other tests assign. */
export const freePortRange = async (count: number): Promise<number> => {
  for (let first = 9_200; ; first += count) {
    const servers = Array.from({ length: count }, (_, at) => createServer().listen(first + at, "127.0.0.1"));
    const outcomes = await Promise.allSettled(servers.map((server) => once(server, "listening")));
    await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    if (outcomes.every(({ status }) => status === "fulfilled")) return first;
  }
};
