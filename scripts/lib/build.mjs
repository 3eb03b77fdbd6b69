// The installation and build steps that the commands share.
import { spawnSync } from "node:child_process";
import { pnpm } from "./pnpm.mjs";

const root = new URL("../..", import.meta.url);

/** The packages with large dependencies, and the test tiers that need them. */
const OPTIONAL_PACKAGES = {
  "@concordat/example-web-till": ["browser", "postgres"],
  "@concordat/duckdb": ["integration", "postgres"],
  "@concordat/node-versions": ["long"],
};

/** Returns the pnpm filters that leave out the optional packages, unless one of `tiers` needs them. */
export const filtersForTiers = (tiers) =>
  Object.entries(OPTIONAL_PACKAGES).flatMap(([name, needing]) =>
    needing.some((tier) => tiers.includes(tier)) ? [] : `!${name}`,
  );

/** Installs the dependencies of the packages that match the pnpm `filters`. By default, it omits the optional packages. */
export const install = (filters = filtersForTiers([])) =>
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
