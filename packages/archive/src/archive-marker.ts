import { stat } from "node:fs/promises";
import { join } from "node:path";
import type { ArchiveMarker } from "@concordat/replica";
import { fileModeIn, ignoring, readText, writeText } from "./archive-files.js";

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

const expectDirectory = async (location: string): Promise<void> => {
  if ((await stat(location).catch(ignoring("ENOENT")))?.isDirectory()) return;
  // A URL has been resolved like a relative path, which has turned its scheme into a folder.
  const [, scheme] = /[\\/]([a-z][a-z\d+.-]+):[\\/]/i.exec(location) ?? [];
  throw new Error(
    scheme === undefined
      ? `The archive directory ${location} does not exist. Mount or create it.`
      : `The archive must be a directory, but is a URL (${scheme}://…). Use a local or mounted directory, and copy its files to object storage with a tool such as rclone.`,
  );
};
