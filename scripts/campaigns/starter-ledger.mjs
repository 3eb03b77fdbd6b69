// Runs seeds of the starter's ledger test, which is in scripts/testing/starter-ledger.
// It bundles the starter and the packages from their sources, so it needs no build.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { build } from "esbuild";
import { importedBuiltins } from "../bundle/imported-builtins.mjs";
import { root, workspaceSources } from "../bundle/workspace-sources.mjs";

/** A seed allocates much, and keeps little. */
const V8_OPTIONS = ["--max-semi-space-size=64", "--single-threaded-gc"];

const modules = join(root, "packages/concordat/node_modules");
const outfile = join(modules, ".cache/starter-ledger/cli.mjs");

const library = {
  name: "library",
  setup: ({ onResolve }) => {
    onResolve({ filter: /^concordat(\/|$)/ }, () => ({
      path: join(root, "scripts/testing/starter-ledger/library.mjs"),
    }));
  },
};

await build({
  entryPoints: [join(root, "scripts/testing/starter-ledger/cli.mjs")],
  outfile,
  nodePaths: [modules],
  tsconfigRaw: {},
  bundle: true,
  format: "esm",
  platform: "node",
  target: "node26",
  logLevel: "warning",
  plugins: [library, importedBuiltins, workspaceSources],
});
const { status } = spawnSync(process.execPath, [...V8_OPTIONS, outfile, ...process.argv.slice(2)], {
  stdio: "inherit",
});
process.exitCode = status ?? 1;
