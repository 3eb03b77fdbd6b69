import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** @type {string[]} */
let registryOptions = [];

/**
 * Makes all later npm commands use this registry. A registry for the scope in `.npmrc` would override `--registry` alone.
 *
 * @type {(url: string) => void}
 */
export const selectRegistry = (url) => {
  process.env.npm_config_registry = url;
  registryOptions = [`--@concordat:registry=${url}`];
};

/** Runs npm in the repository's root, and returns the result of `spawnSync`. */
export const npm = (words, stdio = "pipe") => {
  const args = [...words, ...registryOptions];
  const options = { cwd: root, encoding: "utf8", stdio };
  // On Windows, npm is a batch file, which only a shell can run.
  const result =
    process.platform === "win32"
      ? spawnSync(["npm", ...args.map((argument) => `"${argument}"`)].join(" "), { ...options, shell: true })
      : spawnSync("npm", args, options);
  if (result.error) throw result.error;
  return result;
};
