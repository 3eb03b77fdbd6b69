import { spawnSync } from "node:child_process";
import { realpathSync } from "node:fs";
import { fileURLToPath } from "node:url";

/**
 * Finds the browser for the web UI tests.
 *
 *     node scripts/chromium.mjs             prints its path, or prints why no browser was found and exits with 1
 *     node scripts/chromium.mjs --install   first installs Debian's package if needed (as root, or with sudo in CI)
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

/** Finds or installs a browser. Returns `{ path }`, or `{ reason }` if neither is possible. */
export const findOrInstallChromium = () => {
  const found = lookForChromium();
  if (found.path || process.env.CONCORDAT_CHROMIUM) return found;
  const rights = rightsToInstall();
  if (rights === undefined)
    return { reason: "it is not installed, and this user cannot install it with apt-get install chromium" };
  for (const args of [
    ["update", "-q"],
    ["install", "-y", "-q", "--no-install-recommends", "chromium"],
  ]) {
    const [command, ...words] = [...rights, "apt-get", ...args];
    const { status, stderr } = spawnSync(command, words, { encoding: "utf8", env: QUIETLY });
    if (status !== 0) return { reason: `apt-get ${args[0]} failed: ${lastLine(stderr)}` };
  }
  const path = findChromium();
  return path === undefined ? { reason: "the installed browser does not start" } : { path };
};

/** Returns the command prefix that lets this user run `apt-get`, or `undefined` if the user cannot. */
const rightsToInstall = () => {
  if (spawnSync("apt-get", ["--version"], { stdio: "ignore" }).status !== 0) return undefined;
  if (process.getuid?.() === 0) return [];
  const maySudo = process.env.CI === "true" && spawnSync("sudo", ["-n", "true"], { stdio: "ignore" }).status === 0;
  return maySudo ? ["sudo", "-n", "--preserve-env=DEBIAN_FRONTEND"] : undefined;
};

const QUIETLY = { ...process.env, DEBIAN_FRONTEND: "noninteractive" };

const lastLine = (text = "") => text.trim().split("\n").at(-1);

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  const outcome = process.argv.includes("--install") ? findOrInstallChromium() : lookForChromium();
  if (outcome.path) process.stdout.write(`${outcome.path}\n`);
  else process.stderr.write(`Chromium is not available: ${outcome.reason}\n`);
  process.exitCode = outcome.path ? 0 : 1;
}
