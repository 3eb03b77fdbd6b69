import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { imitateMac } from "./imitated-mac.mjs";
import { Terminal } from "./terminal.mjs";

/** @typedef {{ node: number, npm: number, isMac?: boolean }} Environment */

/**
 * The major versions of each environment. The registry's newest release of each is used, so these do not age like
 * pins. Each environment costs one run of the quick tests, so the Mac also covers npm 12.
 *
 * @type {Record<string, Environment>}
 */
export const ENVIRONMENTS = {
  linux: { node: 26, npm: 11 },
  mac: { node: 26, npm: 12, isMac: true },
};

/**
 * @typedef {object} Machine
 * @property {string} description
 * @property {string} clone The path of the clone.
 * @property {(commands: string, cwd?: string) => Terminal} paste Pastes commands into a new terminal, by default in the clone.
 * @property {() => string} transcript Returns the output of all terminals since the last reset.
 * @property {() => void} reset Closes the terminals, and makes the clone fresh again.
 * @property {() => void} remove
 */

const root = fileURLToPath(new URL("../..", import.meta.url));
const SYSTEM_PROGRAMS = ["/usr/bin", "/bin"];
/** The IDs of `nobody`. Root would hide every problem with permissions. */
const ORDINARY_USER = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
/** A network may need these variables to reach the registry. */
const NETWORK_VARIABLES = /^(https?_proxy|no_proxy|node_extra_ca_certs|ssl_cert_(file|dir))$/i;

/** @type {(cwd: string, program: string, ...args: string[]) => string} */
const run = (cwd, program, ...args) => execFileSync(program, args, { cwd, encoding: "utf8" }).trim();

/**
 * Creates a user's home directory with a clone of `commit`, and installs Node.js and npm for that user.
 *
 * @type {(environment: Environment, commit: string) => Machine}
 */
export const createMachine = ({ node, npm, isMac = false }, commit) => {
  const folder = mkdtempSync("/tmp/first-run-");
  const remove = () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  process.once("exit", remove);

  const tools = installTools(join(folder, "tools"), node, npm);
  const mac = isMac ? imitateMac(folder, SYSTEM_PROGRAMS) : undefined;
  const home = join(folder, isMac ? "Zoë Müller" : "home");
  const clone = join(home, isMac ? "my projects/concordat" : "concordat");
  const hash = run(root, "git", "rev-parse", "--verify", `${commit}^{commit}`);
  run(folder, "git", "init", "--quiet", clone);
  run(clone, "git", "fetch", "--quiet", "--depth=1", root, hash);
  run(clone, "git", "checkout", "--quiet", "--detach", hash);
  if (ORDINARY_USER) run(folder, "chown", "-hR", `${ORDINARY_USER.uid}:${ORDINARY_USER.gid}`, folder);

  const env = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => NETWORK_VARIABLES.test(name))),
    npm_config_registry: run(root, "npm", "config", "get", "registry"),
    HOME: home,
    PATH: [tools.programs, ...(mac ? [mac.programs] : SYSTEM_PROGRAMS)].join(delimiter),
    SHELL: "/bin/sh",
    TERM: "xterm",
    LANG: "C.UTF-8",
    ...mac?.env,
  };
  const setUp = ["stty columns 200 rows 50", ...(mac ? [mac.setUp] : [])].join("; ");
  /** @type {Terminal[]} */
  const terminals = [];
  return {
    description: `commit ${hash.slice(0, 9)} with ${tools.description}${isMac ? ", on an imitated Mac" : ""}`,
    clone,
    paste: (commands, cwd = clone) => {
      const terminal = new Terminal(commands, { cwd, env, setUp, ...ORDINARY_USER });
      terminals.push(terminal);
      return terminal;
    },
    transcript: () => terminals.map(({ output }) => output).join("\n"),
    reset: () => {
      for (const terminal of terminals.splice(0)) terminal.close();
      execFileSync("git", ["clean", "-xdffq"], { cwd: clone, env, ...ORDINARY_USER });
    },
    remove: () => {
      for (const terminal of terminals) terminal.close();
      remove();
    },
  };
};

/** @type {(folder: string, nodeMajor: number, npmMajor: number) => { programs: string, description: string }} */
const installTools = (folder, nodeMajor, npmMajor) => {
  const nodePackage = `node-${process.platform}-${process.arch}`;
  const [node, npm] = [findNewest(nodePackage, nodeMajor), findNewest("npm", npmMajor)];
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), "{}");
  const options = ["--prefix", folder, "--no-audit", "--no-fund", "--loglevel=error"];
  run(folder, "npm", "install", ...options, `${nodePackage}@${node}`, `npm@${npm}`);
  return { programs: join(folder, "node_modules/.bin"), description: `Node.js ${node} and npm ${npm}` };
};

/**
 * Returns the highest release of a major version. A range would prefer the tag `latest`, which can be older.
 *
 * @type {(name: string, major: number) => string}
 */
const findNewest = (name, major) => {
  const newest = JSON.parse(run(root, "npm", "view", name, "versions", "--json"))
    .filter((version) => new RegExp(`^${major}\\.\\d+\\.\\d+$`).test(version))
    .sort((one, other) => one.localeCompare(other, "en", { numeric: true }))
    .at(-1);
  if (newest === undefined) throw new Error(`The registry has no release ${major} of ${name}.`);
  return newest;
};
