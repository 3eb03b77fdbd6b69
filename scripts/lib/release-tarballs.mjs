// A published version can never be replaced, so a release packs and checks all its tarballs before it publishes any.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { pnpm } from "./pnpm.mjs";
import { packConcordat } from "./staged-package.mjs";
import { publicPackages, tarballName, withDependencies } from "./workspace.mjs";

/** @typedef {{ name: string, version: string, dependencies?: Record<string, string>, [field: string]: unknown }} Manifest */
/** @typedef {{ path: string, manifest: Manifest, files: string[] }} Tarball */

/**
 * Packs the built packages into a temporary folder, which is removed when the process exits. Each tarball comes after
 * its dependencies, so that an interrupted release leaves no package that cannot be installed.
 *
 * @type {() => Tarball[]}
 */
export const packRelease = () => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-release-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));

  const packages = publicPackages();
  // A package has more direct and indirect dependencies than any of its dependencies has.
  const countDependencies = (name) => withDependencies(packages, [name]).size;
  const names = [...packages.keys()].sort((one, other) => countDependencies(one) - countDependencies(other));
  pnpm(...names.map((name) => `--filter=${name}`), "pack", "--pack-destination", directory);
  // `concordat` comes first, because it needs no other package, and the projects of `create-concordat` install it.
  const files = [packConcordat(directory), ...names.map((name) => tarballName(packages.get(name).manifest))];
  return files.map((file) => readTarball(directory, file));
};

/** @type {(directory: string, file: string) => Tarball} */
const readTarball = (directory, file) => {
  const tar = (...args) => execFileSync("tar", args, { cwd: directory, encoding: "utf8" });
  return {
    path: join(directory, file),
    manifest: JSON.parse(tar("-xzOf", file, "package/package.json")),
    files: tar("-tzf", file)
      .split(/\r?\n/)
      .map((path) => path.replace(/^package\//, "")),
  };
};

/**
 * Returns one sentence for each fault in the tarballs.
 *
 * @type {(tarballs: Tarball[]) => string[]}
 */
export const findTarballFaults = (tarballs) => {
  const ranges = new Map(tarballs.map(({ manifest }) => [manifest.name, `~${manifest.version}`]));
  return tarballs.flatMap(({ manifest: { name, bin, dependencies = {}, exports, man, publishConfig }, files }) => [
    ...["LICENSE", "README.md", ...listPaths([bin, exports, man])]
      .filter((path) => !files.some((file) => matchesPath(file, path)))
      .map((path) => `${name} lacks ${path}.`),
    ...Object.entries(dependencies)
      .filter(([dependency, range]) => dependency.startsWith("@concordat/") && range !== ranges.get(dependency))
      .map(([dependency, range]) => `${name} depends on ${dependency}@${range}, which is not part of this release.`),
    ...Object.keys(publishConfig ?? {})
      .filter((key) => key.endsWith("registry"))
      .map((key) => `${name} selects its own registry with publishConfig.${key}.`),
  ]);
};

/** @type {(field: unknown) => string[]} */
const listPaths = (field) =>
  typeof field === "string" ? [posix.normalize(field)] : Object.values(field ?? {}).flatMap(listPaths);

/** @type {(file: string, pattern: string) => boolean} */
const matchesPath = (file, pattern) => {
  const [start, end] = pattern.split("*");
  return end === undefined ? file === start : file.startsWith(start) && file.endsWith(end);
};
