import { existsSync } from "node:fs";

/**
 * Returns the first unused name among `path`, `path-2`, `path-3` and so on, so that earlier files are not overwritten.
 */
export const freeName = (path: string): string => {
  let name = path;
  for (let count = 2; existsSync(name); count += 1) name = `${path}-${count}`;
  return name;
};
