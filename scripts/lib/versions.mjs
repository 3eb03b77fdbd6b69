// The release steps that Changesets cannot perform, because `concordat` is published from the repository's root.
// The private package in packages/concordat represents `concordat` in changesets.
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { readPages, writePages } from "./markdown-pages.mjs";
import { publicPackages, withDependencies, workspacePackages } from "./workspace.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const BUNDLE = "@concordat/concordat";
const BUMPS = ["major", "minor", "patch"];
const UNRELEASED = /^## Unreleased$/m;

const read = (file) => readFileSync(join(root, file), "utf8");
const edit = (file, change) => writeFileSync(join(root, file), change(read(file)));

/** Returns the files of the changesets that have not been released. */
export const pendingChangesets = () =>
  readdirSync(join(root, ".changeset"))
    .filter((name) => name.endsWith(".md") && name !== "README.md")
    .map((name) => `.changeset/${name}`);

/**
 * Returns the packages that a changeset names, each with the type of its version bump.
 *
 * @type {(file: string) => { name: string, type: string }[]}
 */
export const readReleases = (file) => {
  const [, header = ""] = read(file).split(/^---$/m);
  return [...header.matchAll(/^["'](.+)["']: *(\w+)/gm)].map(([, name = "", type = ""]) => ({ name, type }));
};

/**
 * Adds the bundle to every changeset that names a bundled package, using the largest version bump among those packages.
 * This gives `concordat` the right version, and a changelog that describes the changes.
 */
export const addBundleToChangesets = () => {
  const bundled = withDependencies(workspacePackages("packages", "apps"), [BUNDLE, "@concordat/node"]);
  for (const file of pendingChangesets()) {
    const releases = readReleases(file).filter(({ name }) => bundled.has(name));
    const bump = BUMPS.find((candidate) => releases.some(({ type }) => type === candidate));
    if (bump && !releases.some(({ name }) => name === BUNDLE))
      edit(file, (text) => text.replace("---\n", `---\n"${BUNDLE}": ${bump}\n`));
  }
};

/**
 * Gives a minor version to every package that depends on a new minor or major version, directly or indirectly. As a
 * patch version, such a package would also be installed with the previous release, and would bring a second copy of
 * its dependency.
 *
 * @type {() => void}
 */
export const addDependentsChangeset = () => {
  const packages = publicPackages();
  const releases = pendingChangesets().flatMap(readReleases);
  const moved = new Set(releases.filter(({ type }) => type !== "patch").map(({ name }) => name));
  const dependsOnMoved = (name) => [...withDependencies(packages, [name])].some((one) => moved.has(one));
  const dependents = [...packages.keys()].filter((name) => !moved.has(name) && dependsOnMoved(name));
  if (dependents.length === 0) return;
  const header = dependents.map((name) => `"${name}": minor\n`).join("");
  const text = `---\n${header}---\n\nRequires the new versions of its dependencies.\n`;
  writeFileSync(join(root, ".changeset/dependents-of-new-versions.md"), text);
};

/**
 * Copies the bundle's new version and changelog entry to the root, and updates the tarball's name in the manual. If the
 * root's changelog has an "Unreleased" section, that section becomes the entry instead.
 */
export const copyBundleVersion = () => {
  const changelog = "packages/concordat/CHANGELOG.md";
  if (!existsSync(join(root, changelog))) return;
  const previous = JSON.parse(read("package.json")).version;
  const { version } = JSON.parse(read("packages/concordat/package.json"));
  edit("package.json", (text) => text.replace(`"version": "${previous}"`, `"version": "${version}"`));

  const entry = read(changelog)
    .replace(/^# .*\n+/, "")
    .replace(/^(- Updated dependencies| *- @concordat\/[\w-]+@\d).*\n?/gm, "")
    .replace(/### Patch Changes\s*$/, "")
    .trim();
  const heading = `## ${version} (${new Date().toISOString().slice(0, 10)})`;
  edit("CHANGELOG.md", (text) =>
    UNRELEASED.test(text)
      ? text.replace(UNRELEASED, heading)
      : text.replace(/^## /m, () => `${entry.replace(/^## .*/, heading)}\n\n## `),
  );
  rmSync(join(root, changelog));

  writePages(
    readPages().map(({ path, text }) => ({
      path,
      text: text.replaceAll(`concordat-${previous}.tgz`, `concordat-${version}.tgz`),
    })),
  );
};

/**
 * Sets `repository` in the manifest of every published package. npm links to it, and resolves the README's links
 * against it.
 *
 * @type {(url: string) => void}
 */
export const setRepository = (url) => {
  for (const directory of [undefined, ...[...publicPackages().values()].map(({ folder }) => folder)])
    edit(join(directory ?? "", "package.json"), (text) => {
      const repository = { type: "git", url, directory };
      return `${JSON.stringify({ ...JSON.parse(text), repository }, undefined, 2)}\n`;
    });
};
