import { rmSync } from "node:fs";
import { mkdir, mkdtemp, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { unpackFolder } from "./folder-archive.js";
import { PREVIOUS_RELEASE } from "./releases.js";

/** A bundle that contains this module must be as deep in the repository as this file. */
const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

/** The dependencies that are not bundled, and where they are installed. */
const INSTALLED = { lmdb: "storage-lmdb/node_modules/lmdb", pg: "storage-postgres/node_modules/pg" };

/** Unpacks the command and the libraries of version 2.0.0 into a temporary directory, which the caller must remove. */
export const unpackProgram = async (): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  unpackFolder(join(ROOT, "apps/node/test/released", PREVIOUS_RELEASE, "program.br"), directory);
  await mkdir(join(directory, "node_modules"));
  for (const [name, path] of Object.entries(INSTALLED))
    await symlink(join(ROOT, "packages", path), join(directory, "node_modules", name), "junction");
  return directory;
};

/** Imports the libraries from the result of `unpackProgram`. */
export const importLibraries = <Libraries>(program: string): Promise<Libraries> =>
  import(pathToFileURL(join(program, "dist/library.mjs")).href);

let sharedProgram: Promise<string> | undefined;

/** Loads the libraries of version 2.0.0, once for each process. */
export const loadRelease = async <Libraries>(): Promise<Libraries> => {
  sharedProgram ??= unpackUntilExit();
  return importLibraries(await sharedProgram);
};

const unpackUntilExit = async (): Promise<string> => {
  const directory = await unpackProgram();
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  return directory;
};
