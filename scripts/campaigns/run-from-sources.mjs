// Runs a campaign's command, whose TypeScript file is the first argument, for `npm run campaign`.
// It bundles the packages from their sources, so it needs no build.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { build } from "esbuild";
import { importedBuiltins } from "../bundle/imported-builtins.mjs";
import { root, workspaceSources } from "../bundle/workspace-sources.mjs";

const [entryPoint, ...args] = process.argv.slice(2);
// `released-bundle.ts` finds the fixtures only from a folder of this depth.
const outfile = join(root, ...entryPoint.split("/", 2), "node_modules/.cache/campaign.mjs");
await build({
  entryPoints: [join(root, entryPoint)],
  outfile,
  bundle: true,
  format: "esm",
  platform: "node",
  target: "node26",
  logLevel: "warning",
  plugins: [importedBuiltins, workspaceSources],
});
// A commit also runs the steps that it would skip, and fails the campaign if one of them finds anything.
process.env.CONCORDAT_TEST_COMMIT_STEPS ??= "assert";
const { status } = spawnSync(process.execPath, [outfile, ...args], { stdio: "inherit" });
process.exitCode = status ?? 1;
