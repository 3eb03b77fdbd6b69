import { readFileSync } from "node:fs";
import { packageFolders } from "./package-folders.mjs";

const root = new URL("../..", import.meta.url);

/** Returns the packages in these directories as `{ folder, manifest }`, by package name. */
export const workspacePackages = (...parents) =>
  new Map(
    packageFolders(...parents).map((folder) => {
      const manifest = JSON.parse(readFileSync(new URL(`${folder}/package.json`, root), "utf8"));
      return [manifest.name, { folder, manifest }];
    }),
  );

/** Returns the named packages and every workspace package that they depend on, directly or indirectly. */
export const withDependencies = (packages, names) => {
  const found = new Set(names);
  for (const name of found)
    for (const dependency of Object.keys(packages.get(name).manifest.dependencies ?? {}))
      if (packages.has(dependency)) found.add(dependency);
  return found;
};

/** Returns the workspace packages that are published. `concordat` itself is published from the repository's root. */
export const publicPackages = () =>
  new Map([...workspacePackages("packages", "apps")].filter(([, { manifest }]) => !manifest.private));

/** Returns the file name under which npm and pnpm pack a package. */
export const tarballName = ({ name, version }) => `${name.replace("@", "").replace("/", "-")}-${version}.tgz`;
