// The installation and build steps that the commands share.
import { spawnSync } from "node:child_process";
import { pnpm } from "./pnpm.mjs";

const root = new URL("../..", import.meta.url);

/**
 * Installs the dependencies of the packages that match the pnpm `filters`. By default, it installs everything except
 * DuckDB and the other versions of Node.js.
 */
export const install = (filters = ["!@concordat/duckdb", "!@concordat/node-versions"]) =>
  pnpm(
    ...["install", "--frozen-lockfile", "--reporter=append-only", "--loglevel=warn"],
    ...filters.map((filter) => `--filter=${filter}`),
  );

/** Builds every package. */
export const buildAll = () => pnpm("exec", "turbo", "run", "build", "--output-logs=errors-only");

/** Runs a script in the root of the repository. Exits this process if the script fails. */
export const node = (...args) => {
  const { status, error } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
};
