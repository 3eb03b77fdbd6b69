import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./workspace-sources.mjs";

/**
 * Rejects an unsupported Node.js version. This runs before everything else and uses only ES2015 syntax, so that it
 * works on versions that could not load the rest of the bundle.
 *
 * @param range The supported versions as in `engines`, such as `^20.19.0 || >=22.12.0`.
 */
const refuseOldNode = (range, isCommand) => {
  const [major, minor] = process.versions.node.split(".").map(Number);
  const parts = range.split("||").map((part) =>
    part
      .match(/\d+/g)
      .map(Number)
      .concat(part.indexOf(">=") >= 0),
  );
  if (parts.some((part) => (major === part[0] ? minor >= part[1] : part[3] && major > part[0]))) return;
  const wanted = parts.map((part) => `${part[0]}.${part[1]}`).join(", ");
  const message = `concordat needs Node.js ${wanted} or later, and ${process.execPath} is ${process.version}`;
  if (!isCommand) throw new Error(message);
  process.stderr.write(`${message}: https://nodejs.org/en/download\n`);
  // Use the exit code for configuration errors, so that a supervisor does not restart the process.
  process.exit(78);
};

const { engines } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

/** Returns the version check as an esbuild banner. The command exits on failure, and the library throws. */
export const nodeCheck = (isCommand) => ({ js: `(${refuseOldNode})(${JSON.stringify(engines.node)}, ${isCommand});` });
