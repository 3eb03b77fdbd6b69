// Builds the command, and stores examples/starter in one JSON file, because npm would rename or omit some of its files.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const starter = new URL("../../examples/starter/", import.meta.url);

/** @type {(path: string) => string} */
const read = (path) => readFileSync(new URL(path, starter), "utf8");

const ignored = new Set([...read(".gitignore").split(/\/?\r?\n/), "package-lock.json"]);

/** @type {(name: string) => boolean} */
const isCopied = (name) => (name.startsWith(".") ? [".gitignore", ".env.example"].includes(name) : !ignored.has(name));

/** @type {(folder: string) => string[]} */
const listFiles = (folder) =>
  readdirSync(new URL(folder, starter), { withFileTypes: true })
    .filter(({ name }) => isCopied(name))
    .flatMap((entry) => (entry.isDirectory() ? listFiles(`${folder}${entry.name}/`) : folder + entry.name));

await build({
  absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
  entryPoints: ["src/cli.ts"],
  outdir: "dist",
  bundle: true,
  format: "esm",
  platform: "node",
  target: "node26",
});

const { version } = JSON.parse(read("../../package.json"));
const files = Object.fromEntries(listFiles("").map((path) => [path, read(path)]));
writeFileSync(new URL("dist/template.json", import.meta.url), JSON.stringify({ version, files }));
