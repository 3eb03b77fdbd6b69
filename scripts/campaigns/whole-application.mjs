// Runs seeds of the whole-application test for `npm run campaign`.
// It bundles the packages from their sources, so it needs no build.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { build } from "esbuild";
import { importedBuiltins } from "../bundle/imported-builtins.mjs";
import { root, workspaceSources } from "../bundle/workspace-sources.mjs";
import { newestNode } from "../lib/newest-node.mjs";

// `released-bundle.ts` finds the fixtures only from a folder of this depth.
const outfile = join(root, "apps/whole-application/dist/bundle/cli.mjs");
await build({
  entryPoints: [join(root, "apps/whole-application/src/cli.ts")],
  outfile,
  bundle: true,
  format: "esm",
  platform: "node",
  target: "node20",
  logLevel: "warning",
  plugins: [importedBuiltins, workspaceSources],
});
const { status } = spawnSync(newestNode(), [outfile, ...process.argv.slice(2)], { stdio: "inherit" });
process.exitCode = status ?? 1;
