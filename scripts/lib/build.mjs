// The installation and build steps that the commands share.
import { spawnSync } from "node:child_process";
import { pnpm } from "./pnpm.mjs";

const root = new URL("../..", import.meta.url);

/** These packages have large dependencies, which only the slower suites and the campaigns need. */
const OPTIONAL_PACKAGES = ["@concordat/example-web-till", "@concordat/duckdb"];

/**
 * Installs the dependencies of the packages that match the pnpm `filters`. By default, it omits the optional packages.
 */
export const install = (filters = OPTIONAL_PACKAGES.map((name) => `!${name}`)) =>
  pnpm(
    ...["install", "--frozen-lockfile", "--reporter=append-only", "--loglevel=warn"],
    ...filters.map((filter) => `--filter=${filter}`),
  );

/** Builds the named packages and their dependencies. */
export const buildPackages = (names) =>
  pnpm("exec", "turbo", "run", "build", "--output-logs=errors-only", ...names.map((name) => `--filter=${name}`));

/** Builds every package. */
export const buildAll = () => buildPackages([]);

/** Runs a script in the root of the repository. Exits this process if the script fails. */
export const node = (...args) => {
  const { status, error } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
};
