import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { USER_ENVIRONMENT } from "../user-environment.js";

const BENCHMARK = join("apps", "bench", "dist", "cli.js");

/**
 * Returns the benchmark program for another version. `version` is either a commit or the directory of a built checkout.
 * A commit is built on first use, and the build is cached in the user's cache directory.
 */
export const benchmarkOf = (version: string): string => locate(version, BENCHMARK);

/**
 * Returns a path from which another version's packages can be resolved. Unlike `benchmarkOf`, it accepts a checkout in
 * which only the packages are built.
 */
export const packagesOf = (version: string): string => locate(version, join("packages", "replica", "dist", "index.js"));

const locate = (version: string, built: string): string => {
  // npm runs the benchmark in its own package, but a relative path must be resolved against the user's working
  // directory.
  const given = resolve(process.env.INIT_CWD ?? ".", version);
  if (existsSync(join(given, built))) return join(given, BENCHMARK);
  const commit = commitOf(version);
  const directory = join(process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"), "concordat-bench", commit);
  const finished = join(directory, ".built");
  if (!existsSync(finished)) {
    process.stderr.write(`Building ${version} in ${directory}. This takes a few minutes.\n`);
    build(commit, directory);
    writeFileSync(finished, "");
  }
  return join(directory, BENCHMARK);
};

const git = (...args: readonly string[]): string =>
  execFileSync("git", args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }).trim();

const commitOf = (version: string): string => {
  try {
    return git("rev-parse", "--verify", "--end-of-options", `${version}^{commit}`);
  } catch (cause) {
    throw new RangeError(`${version} is neither a commit of this repository nor a built checkout.`, { cause });
  }
};

const build = (commit: string, directory: string): void => {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  git("clone", "--quiet", "--shared", "--no-checkout", git("rev-parse", "--show-toplevel"), directory);
  git("-C", directory, "checkout", "--quiet", "--detach", commit);
  // The other version's `bench` script installs the dependencies and builds the code before it runs anything.
  execFileSync("npm", ["run", "bench", "--", "--help"], {
    cwd: directory,
    env: USER_ENVIRONMENT,
    stdio: ["ignore", "ignore", "inherit"],
  });
};
