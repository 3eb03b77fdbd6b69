import { rmSync } from "node:fs";
import { mkdir, mkdtemp, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { unpackFolder } from "./folder-archive.js";
import { PREVIOUS_RELEASE } from "./releases.js";

/** A bundle that contains this module must be as deep in the repository as this file. */
const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));

/** The dependencies that are not bundled, and where they are installed. Version 1.5.0 needs lmdb 3. */
const INSTALLED = { lmdb: "storage-lmdb/node_modules/lmdb-3", pg: "storage-postgres/node_modules/pg" };

/** Unpacks the command and the libraries of a release into a temporary directory, which the caller must remove. */
export const unpackProgram = async (release: string = PREVIOUS_RELEASE): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-test-"));
  unpackFolder(join(ROOT, "apps/node/test/released", release, "program.br"), directory);
  await mkdir(join(directory, "node_modules"));
  for (const [name, path] of Object.entries(INSTALLED))
    await symlink(join(ROOT, "packages", path), join(directory, "node_modules", name), "junction");
  return directory;
};

/** Imports the libraries from the result of `unpackProgram`. */
export const importLibraries = <Libraries>(program: string): Promise<Libraries> =>
  import(pathToFileURL(join(program, "dist/library.mjs")).href);

const programsByRelease = new Map<string, Promise<string>>();

/** Loads the libraries of a release, once for each process. */
export const loadRelease = async <Libraries>(release: string = PREVIOUS_RELEASE): Promise<Libraries> => {
  const program = programsByRelease.get(release) ?? unpackUntilExit(release);
  programsByRelease.set(release, program);
  return importLibraries(await program);
};

const unpackUntilExit = async (release: string): Promise<string> => {
  const directory = await unpackProgram(release);
  process.on("exit", () => rmSync(directory, { recursive: true, force: true }));
  return directory;
};
