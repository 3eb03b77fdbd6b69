// Builds and packs the npm packages. Usage: node scripts/pack.mjs [DIRECTORY] [--built]
//
// With `--built`, the script skips installing the dependencies and building.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { packageFolders } from "./package-folders.mjs";
import { pnpm } from "./pnpm.mjs";

const root = new URL("..", import.meta.url);
const [place = "tarballs"] = process.argv.slice(2).filter((argument) => argument !== "--built");
const directory = resolve(place);
const published = packageFolders("packages", "apps", "examples")
  .map((folder) => JSON.parse(readFileSync(new URL(`${folder}/package.json`, root), "utf8")))
  .filter((manifest) => manifest.private !== true)
  .map(({ name }) => `--filter=${name}`);

mkdirSync(directory, { recursive: true });
if (!process.argv.includes("--built")) {
  pnpm("install", "--frozen-lockfile", "--reporter=append-only", "--loglevel=warn");
  pnpm("exec", "turbo", "run", "build", ...published, "--filter=@concordat/concordat", "--output-logs=errors-only");
}
pnpm(...published, "pack", "--pack-destination", directory);
const npm = ["pack", "--silent", "--ignore-scripts", "--pack-destination", directory];
const packed = execFileSync("npm", npm, {
  cwd: fileURLToPath(root),
  encoding: "utf8",
  shell: process.platform === "win32",
});
const tarball = join(directory, packed.trim());
process.stdout.write(`\nnpm install ${/\s/.test(tarball) ? `"${tarball}"` : tarball}\n`);
