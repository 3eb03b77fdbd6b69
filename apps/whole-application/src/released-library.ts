import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { unpackFolder } from "../../node/test/released/folder-archive.js";
import type { Library } from "./world/library.js";

// These paths hold both in `src` and in the bundle in `dist`.
const PROGRAM = new URL("../../node/test/released/d8bd058/program.br", import.meta.url);
const DEPENDENCIES = new URL("../node_modules", import.meta.url);

let loading: Promise<Library> | undefined;

/** Loads version 0.8.0 from its compatibility fixture, once for each process. */
export const loadReleasedLibrary = (): Promise<Library> => {
  loading ??= load();
  return loading;
};

const load = async (): Promise<Library> => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-released-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  unpackFolder(PROGRAM, directory);
  // The release's bundle does not contain `lmdb`.
  symlinkSync(fileURLToPath(DEPENDENCIES), join(directory, "node_modules"), "junction");
  const { client, lmdb, replica, sync } = await import(pathToFileURL(join(directory, "dist/library.mjs")).href);
  return {
    isReleased: true,
    openReplica: replica.openReplica,
    lmdbStorage: lmdb.lmdbStorage,
    createSync: sync.createSync,
    openClient: client.openClient,
  };
};
