import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveMarker } from "@concordat/replica";
import { codeOf } from "@concordat/system";
import { writeWholeFile } from "@concordat/system/files";

/** Returns the marker of the archive in `location`, which is a file that contains the owner's name. */
export const archiveMarker = (location: string, node: string | undefined): ArchiveMarker => {
  const path = join(location, "concordat-archive");
  return {
    location,
    node,
    read: async () => {
      await expectDirectory(location);
      return (await readText(path))?.replace(/\r?\n$/, "");
    },
    write: async (owner) => {
      await expectDirectory(location);
      await writeText(path, `${owner}\n`, await fileModeIn(location));
    },
  };
};

/** Returns the permissions for the archive's files. Everyone who may read the directory may read the files. */
export const fileModeIn = async (directory: string): Promise<number> => (await stat(directory)).mode & 0o644;

export const readText = (path: string): Promise<string | undefined> => readFile(path, "utf8").catch(unlessMissing);

export const writeText = (path: string, text: string, mode: number): Promise<void> =>
  writeWholeFile(path, { force: true, mode }, (append) => append(Buffer.from(text)));

const expectDirectory = async (location: string): Promise<void> => {
  const found = await stat(location).catch(unlessMissing);
  if (!found?.isDirectory()) throw new Error(`The archive directory ${location} does not exist. Mount or create it.`);
};

const unlessMissing = (error: unknown): undefined => {
  if (codeOf(error) !== "ENOENT") throw error;
};
