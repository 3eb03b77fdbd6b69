import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./workspace-sources.mjs";

/**
 * Rejects an unsupported Node.js version. This runs before everything else and uses only ES2015 syntax, so that it
 * works on versions that could not load the rest of the bundle.
 *
 * @param oldestMajor The oldest supported major version.
 */
const refuseOldNode = (oldestMajor, isCommand) => {
  if (Number(process.versions.node.split(".")[0]) >= oldestMajor) return;
  const message = `concordat needs Node.js ${oldestMajor} or later, and ${process.execPath} is ${process.version}`;
  if (!isCommand) throw new Error(message);
  process.stderr.write(`${message}: https://nodejs.org/en/download\n`);
  // Use the exit code for configuration errors, so that a supervisor does not restart the process.
  process.exit(78);
};

const { engines } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const [oldestMajor] = /\d+/.exec(engines.node);

/** Returns the version check as an esbuild banner. The command exits on failure, and the library throws. */
export const nodeCheck = (isCommand) => ({ js: `(${refuseOldNode})(${oldestMajor}, ${isCommand});` });
