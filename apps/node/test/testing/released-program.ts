import { join } from "node:path";
import { importLibraries } from "../released/released-bundle.js";

export { unpackProgram } from "../released/released-bundle.js";

/** The libraries of version 2.0.0. */
export interface ReleasedSyncLibrary {
  readonly replica: typeof import("@concordat/replica");
  readonly client: typeof import("@concordat/client");
  readonly lmdb: typeof import("@concordat/storage-lmdb");
  readonly sync: typeof import("@concordat/sync");
}

export const commandLineOf = (program: string): string => join(program, "dist/cli.mjs");

export const syncLibraryOf = importLibraries<ReleasedSyncLibrary>;
