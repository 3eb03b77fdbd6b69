import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { node } from "./build.mjs";
import { npm } from "./npm.mjs";

/** @type {(path: string) => string} */
const pathOf = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));

/**
 * Installs the packed library into an example, and runs the example's script `dev`. Such an example is outside the
 * workspace, so that no other command has to download its dependencies.
 *
 * @type {(folder: string) => void}
 */
export const startStandaloneExample = (folder) => {
  /** @type {(...args: string[]) => void} */
  const runInExample = (...args) => {
    const { status } = npm(["--prefix", pathOf(folder), ...args], "inherit");
    if (status !== 0) process.exit(status ?? 1);
  };
  const { version } = JSON.parse(readFileSync(pathOf("package.json"), "utf8"));
  node("scripts/pack.mjs", "--only-concordat");
  runInExample("install", "--no-save", "--no-audit", "--no-fund", pathOf(`tarballs/concordat-${version}.tgz`));
  runInExample("run", "dev", "--", ...process.argv.slice(2));
};
