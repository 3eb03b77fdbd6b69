import { existsSync, readdirSync } from "node:fs";

const root = new URL("../..", import.meta.url);

/**
 * Returns the package folders under the given parents, such as `packages/crdt`. Skips the leftover `dist` and
 * `node_modules` of removed packages, which git does not delete.
 */
export const packageFolders = (...parents) =>
  parents
    .flatMap((parent) => readdirSync(new URL(parent, root)).map((name) => `${parent}/${name}`))
    .filter((folder) => existsSync(new URL(`${folder}/package.json`, root)));
