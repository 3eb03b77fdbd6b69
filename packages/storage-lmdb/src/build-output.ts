import { realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/** The output folders of Next.js, Nuxt and SvelteKit. */
const BUILD_OUTPUT = /[\\/](\.next|\.output|\.svelte-kit)(?:[\\/]|$)/;

/** Returns a message if the next build of a framework would delete `directory`, which must be an absolute path. */
export const checkBuildOutput = (directory: string): string | undefined => {
  const [, folder] = BUILD_OUTPUT.exec(resolveLinks(directory)) ?? [];
  return (
    folder &&
    `The next build would delete the database in ${directory}, because it is inside ${folder}. Use an absolute path outside that folder.`
  );
};

/** Resolves the symbolic links in an absolute path, even if the end of the path does not exist yet. */
export const resolveLinks = (path: string): string => {
  try {
    return realpathSync(path);
  } catch {
    return dirname(path) === path ? path : join(resolveLinks(dirname(path)), basename(path));
  }
};
