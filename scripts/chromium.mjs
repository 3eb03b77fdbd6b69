import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { fileURLToPath } from "node:url";

/**
 * Finds the browser for the web UI tests.
 *
 *     node scripts/chromium.mjs   prints its path, or prints why no browser was found and exits with 1
 *
 * Set `CONCORDAT_CHROMIUM` to use a browser at a different path.
 */
const NAMES = [
  "chromium",
  "chromium-browser",
  "google-chrome-stable",
  "google-chrome",
  "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
  "/Applications/Chromium.app/Contents/MacOS/Chromium",
];

/** Returns the path of a working browser, or `undefined`. */
export const findChromium = () => {
  const { CONCORDAT_CHROMIUM: named } = process.env;
  return (named ? [named] : NAMES).map(pathOf).find(starts);
};

/** Returns the path of a command, as the shell would resolve it. */
const pathOf = (name) => spawnSync("sh", ["-c", 'command -v "$1"', "sh", name], { encoding: "utf8" }).stdout?.trim();

const starts = (path) => Boolean(path) && spawnSync(path, ["--version"], { stdio: "ignore" }).status === 0;

/** Returns `{ path }` for a working browser, or `{ reason }` if none is found. */
const lookForChromium = () => {
  const path = findChromium();
  if (path !== undefined) return { path };
  const { CONCORDAT_CHROMIUM: named } = process.env;
  return { reason: named ? `${named} does not start` : "it is not installed" };
};

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  const outcome = lookForChromium();
  if (outcome.path) process.stdout.write(`${outcome.path}\n`);
  else process.stderr.write(`Chromium is not available: ${outcome.reason}\n`);
  process.exitCode = outcome.path ? 0 : 1;
}
