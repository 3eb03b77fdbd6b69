import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { unpackFolder } from "../../../../apps/node/test/released/folder-archive.js";
import type { Library } from "./sync-world.js";

const RELEASES = new URL("../../../../apps/node/test/released/", import.meta.url);

/** The release's bundle does not contain `lmdb`. */
const DEPENDENCIES = new URL("../../../storage-lmdb/node_modules", import.meta.url);

const loaded = new Map<string, Promise<Library>>();

/** Loads the client, the sync route and the replica of a release. The default is version 0.6.0. */
export const loadReleasedLibrary = (release = "262a7a6"): Promise<Library> => {
  const library = loaded.get(release) ?? unpack(release);
  loaded.set(release, library);
  return library;
};

const unpack = async (release: string): Promise<Library> => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-test-"));
  try {
    unpackFolder(new URL(`${release}/program.br`, RELEASES), directory);
    symlinkSync(fileURLToPath(DEPENDENCIES), join(directory, "node_modules"), "junction");
    const { client, replica, sync } = await import(join(directory, "dist/library.mjs"));
    return { createSync: sync.createSync, openClient: client.openClient, openReplica: replica.openReplica };
  } finally {
    rmSync(directory, { recursive: true });
  }
};
