// `npm run bench` builds the repository and runs `apps/bench`. `--node 24` runs the benchmark on that version of Node.js.
import { buildAll, install } from "./lib/build.mjs";
import { installedNode } from "./lib/newest-node.mjs";
import { pnpm } from "./lib/pnpm.mjs";

const args = process.argv.slice(2);
const option = args.indexOf("--node");
const major = option < 0 ? undefined : (args.splice(option, 2)[1] ?? "");

install(major === undefined ? undefined : ["!@concordat/duckdb"]);
const binary = major === undefined ? "node" : installedNode(major);
if (binary === undefined) {
  process.stderr.write(
    `This repository has no Node.js "${major}" for your platform. Use a version from scripts/node-versions/package.json, or install Node.js yourself and omit --node.\n`,
  );
  process.exit(1);
}
buildAll();
pnpm("--filter", "@concordat/bench", "exec", binary, "dist/cli.js", ...args);
