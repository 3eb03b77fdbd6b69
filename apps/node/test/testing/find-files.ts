import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";

const SCANS_MAX = 10;

/**
 * Returns the relative paths under `directory` that match. A running node renames its temporary files at any time. If a
 * file disappears, the scan starts again, because skipping that file would miss its content under the new name.
 */
export const findFiles = async (directory: string, matches: (path: string) => Promise<boolean>): Promise<string[]> => {
  for (let scans = 1; ; scans += 1) {
    try {
      const found: string[] = [];
      for (const name of await readdir(directory, { recursive: true }))
        if (await matches(join(directory, name))) found.push(name);
      return found.sort();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT" || scans === SCANS_MAX) throw error;
    }
  }
};

/** Returns the relative paths of the files under `directory` that contain `text`. */
export const filesContaining = (directory: string, text: string): Promise<string[]> =>
  findFiles(directory, async (path) => (await stat(path)).isFile() && (await readFile(path)).includes(text));
