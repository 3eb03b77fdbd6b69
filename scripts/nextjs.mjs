// Starts examples/nextjs with the packed library. The example is outside the workspace, so that no other command has to
// download Next.js.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { node } from "./lib/build.mjs";
import { npm } from "./lib/npm.mjs";

const pathOf = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));

const runInExample = (...args) => {
  const { status } = npm(["--prefix", pathOf("examples/nextjs"), ...args], "inherit");
  if (status !== 0) process.exit(status ?? 1);
};

const { version } = JSON.parse(readFileSync(pathOf("package.json"), "utf8"));
process.env.NEXT_TELEMETRY_DISABLED = "1";
node("scripts/pack.mjs", "--only-concordat");
runInExample("install", "--no-save", "--no-audit", "--no-fund", pathOf(`tarballs/concordat-${version}.tgz`));
runInExample("run", "dev", "--", ...process.argv.slice(2));
