import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative, resolve, sep } from "node:path";
import { root, sources } from "./workspace-sources.mjs";

const packages = join(root, "packages");

/** Matches an import from an npm package, which the compiler always writes on one line. */
const NPM_IMPORT = /^(?:import|export) .* from "(?!\.|node:)/gm;

/** Matches an import from a workspace package in a doc comment's example. */
const EXAMPLE_IMPORT = /^(\s*\* import .* from )"@concordat\/([\w-]+)([^"]*)"/gm;

/** Maps each workspace package to the bundle entry point that exports it, unless that is the main entry point. */
const ENTRY_POINTS = {
  archive: "concordat/archive",
  client: "concordat/client",
  "client/conformance": "concordat/client/conformance",
  "client/react": "concordat/client/react",
  "client/sqlite": "concordat/client/sqlite",
  sync: "concordat/http",
  "http-api": "concordat/http",
  identity: "concordat/parts",
  "postgres-bridge": "concordat/postgres",
  protocol: "concordat/parts",
  "storage-postgres": "concordat/postgres",
};

/** Makes examples import from the bundle, because its users have not installed the workspace packages. */
const withBundleExamples = (text) =>
  text.replace(
    EXAMPLE_IMPORT,
    (_, before, name, path) => `${before}"${ENTRY_POINTS[name + path] ?? ENTRY_POINTS[name] ?? "concordat"}"`,
  );

/**
 * Writes the type declarations for the entry points and everything that they import into the `types` directory,
 * with relative imports between them.
 */
export const declare = (nodeFiles, browserFiles, types) => {
  const files = [...nodeFiles, ...browserFiles];
  compile(files, types);
  const declarationOf = (source) => join(types, relative(packages, source)).replace(/\.ts$/, ".d.ts");
  // Include valibot's types, because the JSON response types are derived from them and an application may not have
  // valibot.
  const valibot = join(types, "valibot.d.ts");
  const bundled = createRequire(join(packages, "http-api/package.json")).resolve("valibot");
  cpSync(join(dirname(bundled), "index.d.mts"), valibot);

  const targetOf = (name, file) => {
    if (name === "valibot") return valibot;
    if (sources.has(name)) return declarationOf(sources.get(name));
    return name.startsWith(".") ? resolve(dirname(file), name.replace(/\.js$/, ".d.ts")) : undefined;
  };
  const kept = new Set();
  const keep = (file) => {
    if (kept.has(file)) return;
    kept.add(file);
    const declarations = withBundleExamples(readFileSync(file, "utf8"));
    const text = declarations.replace(/((?:from|import)\s*\(?\s*)"([^"]+)"/g, (whole, before, name) => {
      const target = targetOf(name, file);
      if (!target) return whole;
      keep(target);
      const path = relative(dirname(file), target)
        .replaceAll(sep, "/")
        .replace(/\.d\.ts$/, ".js");
      return `${before}"${path.startsWith(".") ? path : `./${path}`}"`;
    });
    writeFileSync(
      file,
      text.replace(NPM_IMPORT, "// @ts-ignore: only applications that use this package need its types\n$&"),
    );
  };
  for (const file of files) keep(declarationOf(file));
  // TypeScript 6 and later load the types of Node.js only if they are explicitly referenced.
  for (const entry of nodeFiles.map(declarationOf))
    writeFileSync(entry, `/// <reference types="node" />\n${readFileSync(entry, "utf8")}`);
  for (const file of readdirSync(types, { recursive: true, withFileTypes: true })) {
    const path = join(file.parentPath, file.name);
    if (file.isFile() && !kept.has(path)) rmSync(path);
  }
};

const compile = (files, types) => {
  const config = join(packages, "concordat/node_modules/.cache/tsconfig.types.json");
  mkdirSync(dirname(config), { recursive: true });
  const compilerOptions = {
    rootDir: packages,
    outDir: types,
    emitDeclarationOnly: true,
    removeComments: false,
    noCheck: true,
    types: ["node"],
    typeRoots: [join(root, "node_modules/@types")],
    paths: Object.fromEntries([...sources].map(([name, file]) => [name, [file]])),
  };
  writeFileSync(config, JSON.stringify({ extends: join(root, "tsconfig.base.json"), compilerOptions, files }));
  execFileSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", config], { stdio: "inherit" });
};
