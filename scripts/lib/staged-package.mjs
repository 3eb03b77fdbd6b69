// The root's manifest is also the workspace's, so `concordat` is packed and published from a copy with a smaller one.
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { npm } from "./npm.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

/** A clone needs these fields, and so does an installation from a git URL. An installed package does not. */
const DEVELOPMENT_FIELDS = ["scripts", "devDependencies", "packageManager"];

/**
 * Copies the files of the built `concordat` package to a temporary folder, which is removed when the process exits.
 *
 * @type {() => string}
 */
const stagePackage = () => {
  const folder = mkdtempSync(join(tmpdir(), "concordat-package-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  // npm 12 prints an object with one property per package, and earlier versions print an array.
  const [{ files }] = Object.values(JSON.parse(npmPack("--dry-run", "--json")));
  for (const { path } of files) cpSync(join(root, path), join(folder, path));
  const manifest = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  for (const field of DEVELOPMENT_FIELDS) delete manifest[field];
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
  return folder;
};

/**
 * Packs the built `concordat` package into `directory`, and returns the name of the tarball.
 *
 * @type {(directory: string) => string}
 */
export const packConcordat = (directory) => npmPack(stagePackage(), "--pack-destination", directory).trim();

/** @type {(...args: string[]) => string} */
const npmPack = (...args) => {
  const { status, stdout } = npm(["pack", "--silent", "--ignore-scripts", ...args], ["ignore", "pipe", "inherit"]);
  if (status !== 0) process.exit(status ?? 1);
  return stdout;
};
