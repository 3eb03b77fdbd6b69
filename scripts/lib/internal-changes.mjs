// The packages accept each other's patch versions, so a patch version must leave the `/internal` entry points as they
// are. See "Versions" in ARCHITECTURE.md.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { pendingChangesets, readReleases } from "./versions.mjs";
import { publicPackages } from "./workspace.mjs";

const root = new URL("../..", import.meta.url);

/** @type {(...args: string[]) => string} */
const git = (...args) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();

/**
 * Returns one sentence for each package whose `/internal` entry points have changed since the release with this tag,
 * unless a changeset gives the package a new minor or major version. Before the first release, the tag does not exist.
 *
 * @type {(tag: string) => string[]}
 */
export const findUnversionedInternals = (tag) => {
  if (git("tag", "--list", tag) === "") return [];
  const changed = git("diff", "--name-only", "--no-renames", tag, "--").split("\n");
  const releases = pendingChangesets().flatMap(readReleases);
  return [...publicPackages()].flatMap(([name, { folder }]) => {
    if (releases.some((release) => release.name === name && ["minor", "major"].includes(release.type))) return [];
    // The entry points are read from the release, so that the removal of one counts as a change.
    const released = git("ls-tree", "--name-only", tag, `${folder}/src/`).split("\n");
    const entryPoints = [...released, ...changed].filter(
      (file) => posix.dirname(file) === `${folder}/src` && file.endsWith("internal.ts"),
    );
    const file = findChangedModule(entryPoints, changed);
    return file ? [`${name} exports ${file} through /internal, and that file has changed since ${tag}.`] : [];
  });
};

/**
 * Returns the first changed file among the entry points and the modules that they re-export.
 *
 * @type {(entryPoints: string[], changed: string[]) => string | undefined}
 */
const findChangedModule = (entryPoints, changed) => {
  const files = new Set(entryPoints);
  for (const file of files) {
    if (changed.includes(file)) return file;
    const source = readFileSync(new URL(file, root), "utf8");
    for (const [, path] of source.matchAll(/^export (?:type )?(?:\*|\{[^}]*\}) from "(\..*)\.js";/gm))
      files.add(posix.join(posix.dirname(file), `${path}.ts`));
  }
  return undefined;
};
