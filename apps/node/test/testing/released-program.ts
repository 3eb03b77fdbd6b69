import { join } from "node:path";
import { importLibraries } from "../released/released-bundle.js";

export { unpackProgram } from "../released/released-bundle.js";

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

export const commandLineOf = (program: string): string => join(program, "dist/cli.mjs");

export const syncLibraryOf = importLibraries<ReleasedSyncLibrary>;

export const libraryOf = importLibraries<ReleasedLibrary>;
