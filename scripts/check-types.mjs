// `npm run check` checks the types of the whole repository from its sources, so it needs no build.
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { root, sources } from "./bundle/workspace-sources.mjs";

const cache = join(root, "node_modules/.cache/types");
const compiler = join(root, "node_modules/typescript/bin/tsc");

/** Runs the compiler with an extension of the configuration `base`, and exits if it finds an error. */
const check = (name, base, { compilerOptions, ...rest }) => {
  const config = join(cache, `${name}.json`);
  const shared = { rootDir: root, incremental: true, tsBuildInfoFile: join(cache, `${name}.tsbuildinfo`) };
  const options = { ...shared, singleThreaded: true, ...compilerOptions };
  writeFileSync(config, JSON.stringify({ extends: join(root, base), compilerOptions: options, ...rest }));
  const { status } = spawnSync(process.execPath, [compiler, "-p", config], { cwd: root, stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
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
