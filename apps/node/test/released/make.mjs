import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * Generates the test data for a release, using a build of that release:
 *
 *     node apps/node/test/released/make.mjs COMMIT
 *
 * README.md describes the files. Set CONCORDAT_RELEASED_TREE to use an existing build of the commit.
 */
const HERE = fileURLToPath(new URL(".", import.meta.url));
const REPOSITORY = join(HERE, "../../../..");

/**
 * The simulated time at which the data is created. Certificates become valid at this time, and tests set their clocks
 * relative to it.
 */
const MADE_AT = "2026-01-01T00:00:00Z";
const SHIFTED_CLOCK =
  "const Now = Date, ahead = () => Now.now() + Number(process.env.AHEAD_MS);" +
  "globalThis.Date = class extends Now { constructor(...of) { super(...(of.length ? of : [ahead()])); } static now() { return ahead(); } };";

const run = (cwd, command, ...args) => execFileSync(command, args, { cwd, stdio: ["ignore", "inherit", "inherit"] });
const commit = execFileSync("git", ["rev-parse", "--short=7", process.argv[2] ?? "HEAD"], {
  cwd: REPOSITORY,
  encoding: "utf8",
}).trim();
const work = mkdtempSync(join(tmpdir(), "concordat-release-"));

const buildTree = () => {
  const tree = join(work, "tree");
  mkdirSync(tree);
  run(REPOSITORY, "git", "archive", "--output", `${tree}.tar`, commit);
  run(tree, "tar", "-xf", `${tree}.tar`);
  const { packageManager } = createRequire(import.meta.url)(join(tree, "package.json"));
  run(tree, "npx", "--yes", packageManager, "install", "--frozen-lockfile", "--silent");
  run(tree, "npx", "--yes", packageManager, "exec", "turbo", "run", "build", "--output-logs=errors-only");
  return tree;
};

const tree = process.env.CONCORDAT_RELEASED_TREE ?? buildTree();
const esbuild = createRequire(createRequire(join(REPOSITORY, "package.json")).resolve("tsup"))("esbuild");

/** Resolves imports to the released version's packages instead of this repository's. */
const releasedPackages = {
  name: "released-packages",
  setup: ({ onResolve, resolve }) => {
    const resolveDir = join(tree, "apps/node");
    onResolve({ filter: /^@concordat\// }, ({ path, kind, importer, pluginData }) =>
      pluginData === "found" || importer.startsWith(tree)
        ? undefined
        : resolve(path, { kind, resolveDir, pluginData: "found" }),
    );
  },
};

/** Bundles scripts with their dependencies, except `lmdb` and `pg`. */
const bundle = (entryPoints, outdir, options) =>
  esbuild.build({
    entryPoints,
    outdir,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    external: ["lmdb", "pg", "readline/promises"],
    banner: { js: 'import{createRequire as $require}from"node:module";const require=$require(import.meta.url);' },
    plugins: [releasedPackages],
    logLevel: "error",
    ...options,
  });

const program = join(work, "program");
const library = join(work, "library.mjs");
const exported = ["client", "crdt", "protocol", "replica", "storage", "storage-lmdb", "sync"];
const entryPoints = {
  ...Object.fromEntries(exported.map((name) => [name.replace("storage-", ""), `@concordat/${name}`])),
  http: "@concordat/http-api",
  // The application does not depend on these packages directly.
  cluster: join(tree, "packages/cluster/dist/index.js"),
  imports: join(tree, "packages/import/dist/index.js"),
  importFile: join(tree, "packages/import/dist/file.js"),
};
const exportOf = ([name, path]) => `export * as ${name} from ${JSON.stringify(path)};\n`;
writeFileSync(library, Object.entries(entryPoints).map(exportOf).join(""));
// The built command loads its code from adjacent files, so it cannot be bundled directly.
const commandLine = join(work, "command-line.mjs");
writeFileSync(
  commandLine,
  'import { runCommandLine } from "@concordat/cli";\nvoid runCommandLine({ uiDirectory: import.meta.dirname });\n',
);
const shared = { splitting: true, minify: true, chunkNames: "[hash]" };
await bundle({ cli: commandLine, library }, join(program, "dist"), shared);
copyFileSync(join(tree, "apps/node/package.json"), join(program, "package.json"));

const scripts = join(work, "scripts");
await bundle(
  ["make-data.ts", "make-database.ts", "make-rotated-log.ts"].map((script) => join(HERE, script)),
  scripts,
);
mkdirSync(join(work, "node_modules"));
symlinkSync(join(tree, "packages/storage-lmdb/node_modules/lmdb"), join(work, "node_modules/lmdb"));
symlinkSync(join(tree, "packages/storage-postgres/node_modules/pg"), join(work, "node_modules/pg"));

const target = join(HERE, commit);
mkdirSync(target, { recursive: true });
execFileSync(process.execPath, [join(scripts, "make-data.mjs"), program, target, join(tree, "packages")], {
  stdio: "inherit",
  env: {
    ...process.env,
    AHEAD_MS: String(Date.parse(MADE_AT) - Date.now()),
    NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(SHIFTED_CLOCK)}`,
  },
});
rmSync(work, { recursive: true });
