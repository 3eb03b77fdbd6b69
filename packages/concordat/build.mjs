// Bundles this repository's packages into `dist/`: the command, the web UI, the library and its type declarations. It
// reads only source files, so that it works in a clone in which only `npm install` has run.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { buildCommand } from "../../scripts/bundle/command.mjs";
import { declare } from "../../scripts/bundle/declarations.mjs";
import { importedBuiltins } from "../../scripts/bundle/imported-builtins.mjs";
import { nodeCheck } from "../../scripts/bundle/refuse-old-node.mjs";
import { noticesOf } from "../../scripts/bundle/third-party-notices.mjs";
import { buildWebUi } from "../../scripts/bundle/web-ui.mjs";
import { workspaceSources } from "../../scripts/bundle/workspace-sources.mjs";

const here = fileURLToPath(new URL(".", import.meta.url));
const dist = join(here, "dist");
const entryPoints = ["archive", "http", "index", "parts", "postgres"].map((name) => join(here, "src", `${name}.ts`));
const clientEntryPoints = ["conformance", "index", "react", "sqlite"].map((name) =>
  join(here, "src/client", `${name}.ts`),
);

/** Bundles the library, and returns the source files that went into it. */
const bundle = async () => {
  const { metafile } = await build({
    entryPoints,
    outdir: dist,
    bundle: true,
    metafile: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "node26",
    // Every chunk imports the check, so that an application's bundle contains it only once.
    banner: { js: 'import "./node-check.js";' },
    logLevel: "warning",
    plugins: [importedBuiltins, workspaceSources],
  });
  writeFileSync(join(dist, "node-check.js"), nodeCheck(false).js);
  return Object.keys(metafile.inputs);
};

/** Makes the React hooks import the client's main entry point, so that a page does not get a second copy of it. */
const oneClient = {
  name: "one-client",
  setup: (bundler) =>
    bundler.onResolve({ filter: /\/open-client\.js$/ }, ({ importer }) =>
      importer.endsWith("react.ts") ? { path: "./index.js", external: true } : undefined,
    ),
};

/** Keeps the cipher in a file of its own, which only a page with `encryptionKey` loads. */
const separateCipher = {
  name: "separate-cipher",
  setup: (bundler) =>
    bundler.onResolve({ filter: /\/cipher\.js$/ }, ({ kind }) =>
      kind === "dynamic-import" ? { path: "./cipher.js", external: true } : undefined,
    ),
};

/**
 * Bundles the client for browsers. The bundle shares no chunks with the library. The build fails if the client imports
 * a Node.js module.
 */
const bundleClient = async () => {
  const { metafile } = await build({
    entryPoints: [...clientEntryPoints, { in: join(here, "../client/src/encryption/cipher.ts"), out: "cipher" }],
    outbase: join(here, "src/client"),
    outdir: join(dist, "client"),
    bundle: true,
    metafile: true,
    format: "esm",
    platform: "browser",
    target: "es2022",
    // Safari 16.0 lacks this part of ES2022.
    supported: { "class-static-blocks": false },
    external: ["react"],
    // Otherwise, each parameter property is emitted twice: as an empty field, and as an assignment.
    tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
    // The shared code has fast paths for Node.js, which must not pick up an application's polyfill.
    define: { "globalThis.Buffer": "undefined" },
    logLevel: "warning",
    plugins: [withoutBuiltins, oneClient, separateCipher, workspaceSources],
  });
  return Object.keys(metafile.inputs);
};

const withoutBuiltins = {
  name: "without-builtins",
  setup: ({ onResolve }) =>
    onResolve({ filter: /^node:/ }, ({ path }) => ({ errors: [{ text: `Browsers do not have ${path}.` }] })),
};

rmSync(dist, { recursive: true, force: true });
await buildWebUi(dist);
const ofLibrary = [...(await bundle()), ...(await bundleClient())];
declare(entryPoints, clientEntryPoints, join(dist, "types"));
const ofCommand = await buildCommand(dist);
writeFileSync(join(dist, "third-party-notices.txt"), noticesOf([...ofLibrary, ...ofCommand]));
