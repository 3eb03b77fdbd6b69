// `npm run counts` counts the work of everyday operations, and compares it with a baseline. See apps/bench/README.md.
// It bundles the packages from their sources, so it needs no build.
import { join } from "node:path";
import { build } from "esbuild";
import { importedBuiltins } from "./bundle/imported-builtins.mjs";
import { root, workspaceSources } from "./bundle/workspace-sources.mjs";
import { node } from "./lib/build.mjs";

const outfile = join(root, "node_modules/.cache/counts/check-counts.mjs");
await build({
  entryPoints: [join(root, "apps/bench/src/counts/check-counts.ts")],
  outfile,
  bundle: true,
  format: "esm",
  platform: "node",
  target: "node26",
  logLevel: "warning",
  plugins: [importedBuiltins, workspaceSources],
});
// Optimized code does not count the calls that it has inlined.
node("--max-lazy", "--no-opt", "--no-maglev", "--no-flush-bytecode", outfile, ...process.argv.slice(2));
