import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

const root = new URL("../..", import.meta.url);
const { packageManager } = JSON.parse(readFileSync(new URL("package.json", root), "utf8"));

/**
 * Returns the current environment. It is read on each call, because callers set variables for the commands that they
 * run.
 */
const environment = () => ({ ...process.env, TURBO_TELEMETRY_DISABLED: "1" });

/** Returns the `node_modules` folder of the pinned pnpm, if its binaries are on `path`. */
const folderIn = (path) =>
  path
    .split(delimiter)
    .map(dirname)
    .find((folder) => {
      const manifest = join(folder, "pnpm/package.json");
      return existsSync(manifest) && `pnpm@${JSON.parse(readFileSync(manifest, "utf8")).version}` === packageManager;
    });

/** Returns a PATH that includes the pinned pnpm, downloading pnpm if necessary. */
const pathWithPnpm = () => {
  const { status, stdout, error } = spawnSync(`npx --yes --package ${packageManager} node --print process.env.PATH`, {
    cwd: root,
    env: environment(),
    encoding: "utf8",
    shell: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
  return stdout.trim();
};

let folder;

/**
 * Returns the spawn arguments for a pnpm command. It runs `npx` at most once, because that takes a second of CPU time.
 */
export const pnpmCommand = (args, stdio) => {
  folder ??= folderIn(process.env.PATH) ?? folderIn(pathWithPnpm()) ?? "";
  const env = environment();
  // npx may find an installed pnpm that is not on the PATH.
  if (folder === "")
    return ["npx", ["--yes", packageManager, ...args], { cwd: root, env, stdio, shell: process.platform === "win32" }];
  // Add pnpm to the PATH, because turbo also runs it.
  const path = Object.keys(env).find((name) => name.toUpperCase() === "PATH") ?? "PATH";
  env[path] = `${join(folder, ".bin")}${delimiter}${env[path]}`;
  return [process.execPath, [join(folder, "pnpm/bin/pnpm.mjs"), ...args], { cwd: root, env, stdio }];
};

/** Runs the pinned pnpm, downloading it if necessary. Exits this process if the command fails. */
export const pnpm = (...args) => {
  const { status, error } = spawnSync(...pnpmCommand(args, "inherit"));
  if (error) throw error;
  if (status === 0) return;
  process.stderr.write(`\npnpm ${args.join(" ")} failed (exit ${status}).\n`);
  process.exit(status ?? 1);
};
