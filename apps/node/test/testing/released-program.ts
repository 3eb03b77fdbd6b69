import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { unpackReleased } from "./released-node.js";

export interface ReleasedLibrary {
  readonly protocol: typeof import("@concordat/protocol");
  readonly replica: typeof import("@concordat/replica");
  readonly storage: typeof import("@concordat/storage");
}

/** The libraries of a release in `CLIENT_RELEASES`. */
export interface ReleasedSyncLibrary extends ReleasedLibrary {
  readonly client: typeof import("@concordat/client");
  readonly lmdb: typeof import("@concordat/storage-lmdb");
  readonly sync: typeof import("@concordat/sync");
}

/** The dependencies that are not bundled, and the workspace packages from which they are linked. */
const INSTALLED = { lmdb: "storage-lmdb", pg: "storage-postgres" };

export const unpackProgram = async (release: string): Promise<string> => {
  const directory = await unpackReleased(release, "program");
  mkdirSync(join(directory, "node_modules"));
  for (const [name, owner] of Object.entries(INSTALLED)) {
    const installed = new URL(`../../../../packages/${owner}/node_modules/${name}`, import.meta.url);
    symlinkSync(fileURLToPath(installed), join(directory, "node_modules", name));
  }
  return directory;
};

export const commandLineOf = (program: string): string => join(program, "dist/cli.mjs");

export const syncLibraryOf = (program: string): Promise<ReleasedSyncLibrary> =>
  libraryOf(program) as Promise<ReleasedSyncLibrary>;

export const libraryOf = (program: string): Promise<ReleasedLibrary> => import(join(program, "dist/library.mjs"));
