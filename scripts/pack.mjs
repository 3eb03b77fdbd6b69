// Builds and packs the npm packages, and prints the command that installs them.
//
//     npm run pack:concordat              packs only `concordat` and `create-concordat`, which is much quicker
//     npm run pack                        packs all packages, and prints the command for `concordat`
//     npm run pack -- @concordat/crdt     prints the command for these packages and their dependencies
//     npm run pack -- DIRECTORY --built   writes to DIRECTORY, and skips installing and building
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { install, node } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";
import { packConcordat } from "./lib/staged-package.mjs";
import { publicPackages, tarballName, withDependencies } from "./lib/workspace.mjs";

const { values, positionals } = parseArgs({
  options: { built: { type: "boolean" }, "only-concordat": { type: "boolean" } },
  allowPositionals: true,
});
const packages = publicPackages();
const isPackageName = (word) => word.startsWith("@") || packages.has(word);
const requested = positionals.filter(isPackageName);
const directory = resolve(positionals.find((word) => !isPackageName(word)) ?? "tarballs");

for (const name of requested.filter((one) => !packages.has(one))) {
  process.stderr.write(`Unknown package "${name}". Choose from: ${[...packages.keys()].join(", ")}\n`);
  process.exit(2);
}

if (values["only-concordat"] && requested.length > 0) {
  process.stderr.write(`pack:concordat packs no other package. Run: npm run pack -- ${requested.join(" ")}\n`);
  process.exit(2);
}

const names = [...(requested.length > 0 ? withDependencies(packages, requested) : packages.keys())];
const filters = names.map((name) => `--filter=${name}`);

const tarballOf = (name) => tarballName(packages.get(name).manifest);

const build = () => {
  if (values["only-concordat"]) {
    install(["{.}"]);
    node("packages/concordat/build.mjs");
    node("packages/create-concordat/build.mjs");
    return;
  }
  install();
  pnpm("exec", "turbo", "run", "build", ...filters, "--output-logs=errors-only");
};

mkdirSync(directory, { recursive: true });
if (!values.built) build();
pnpm(...(values["only-concordat"] ? ["--filter=create-concordat"] : filters), "pack", "--pack-destination", directory);
const tarballs = (requested.length > 0 ? names.map(tarballOf) : [packConcordat(directory)]).map((file) =>
  join(directory, file),
);
/** Quotes a path that a shell would split or expand. Windows has no single quotes in `cmd`. */
const quote = (path) => {
  if (process.platform === "win32") return /^[\w.\\:-]+$/.test(path) ? path : `"${path}"`;
  return /^[\w./:-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
};
const paths = tarballs.map(quote).join(" ");
if (requested.length === 0) {
  const creator = quote(`file:${join(directory, tarballOf("create-concordat"))}`);
  process.stdout.write(`\nTo create a chain of shops:\nnpx --yes ${creator} my-chain --concordat ${paths}\n`);
}
process.stdout.write(`\nTo install into your own project:\nnpm install ${paths}\n`);
