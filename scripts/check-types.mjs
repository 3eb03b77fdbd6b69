// `npm run check` checks the types of the whole repository from its sources, so it needs no build.
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { build } from "esbuild";
import { root, sources, workspaceSources } from "./bundle/workspace-sources.mjs";

const cache = join(root, "node_modules/.cache/types");
const compiler = join(root, "node_modules/typescript/bin/tsc");

/**
 * Runs the compiler with an extension of the configuration `base`, and exits if it finds an error.
 *
 * @param isIgnored returns whether the errors in a file do not count
 */
const check = (name, base, { compilerOptions, ...rest }, isIgnored) => {
  const config = join(cache, `${name}.json`);
  const shared = { rootDir: root, incremental: true, tsBuildInfoFile: join(cache, `${name}.tsbuildinfo`) };
  const options = { ...shared, singleThreaded: true, ...compilerOptions };
  writeFileSync(config, JSON.stringify({ extends: join(root, base), compilerOptions: options, ...rest }));
  const stdio = ["ignore", isIgnored ? "pipe" : "inherit", "inherit"];
  const { status, stdout } = spawnSync(process.execPath, [compiler, "-p", config], { cwd: root, stdio });
  if (status === 0) return;
  if (!stdout?.length) process.exit(status ?? 1);
  const all = String(stdout).split(/^(?=\S)/m);
  const errors = all.filter((error) => !isIgnored(/^(.+?)\(\d+,\d+\): /.exec(error)?.[1]));
  if (errors.length === 0) return;
  process.stderr.write(errors.join(""));
  process.exit(1);
};

/** The examples import the bundle under its published name, as in `concordat/postgres`. */
const namesOf = (name) => [name, name.replace(/^@concordat\/(?=concordat\b)/, "")];

const pathsTo = (fileOf) =>
  Object.fromEntries([...sources].flatMap(([name, source]) => namesOf(name).map((one) => [one, [fileOf(source)]])));

mkdirSync(cache, { recursive: true });
const emit = { noEmit: false, emitDeclarationOnly: true, outDir: cache };
check("node", "tsconfig.all.json", { compilerOptions: { ...emit, paths: pathsTo((source) => source) } });

// The types of the DOM contradict those of Node.js, so browser code only sees the declarations of the other packages.
const paths = pathsTo((source) => join(cache, relative(root, source)).replace(/\.ts$/, ".d.ts"));
check("browser", "apps/ui/tsconfig.json", {
  compilerOptions: { paths },
  files: [sources.get("@concordat/client/react")],
});

// Hermes and older versions of Safari lack the built-ins beyond ES2023. The client also imports types from code that
// runs only on Node.js, so an error counts only in the files that the client bundles.
const entryPoints = ["", "/conformance", "/sqlite"].map((path) => sources.get(`@concordat/client${path}`));
const { metafile } = await build({
  entryPoints,
  absWorkingDir: root,
  outdir: cache,
  bundle: true,
  write: false,
  metafile: true,
  format: "esm",
  // Safari 16.0 cannot parse a lookbehind, and no bundler can rewrite one.
  supported: { "regexp-lookbehind-assertions": false },
  logOverride: { "unsupported-regexp": "error" },
  plugins: [workspaceSources],
});
const bundled = new Set(Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs)));
check(
  "client",
  "tsconfig.base.json",
  {
    compilerOptions: { lib: ["ES2023"], noEmit: true, types: ["node"], paths: pathsTo((source) => source) },
    files: entryPoints,
  },
  (file) => file !== undefined && !bundled.has(file),
);
