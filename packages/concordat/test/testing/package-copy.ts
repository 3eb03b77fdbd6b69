import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { afterAll } from "vitest";

export const DIST = fileURLToPath(new URL("../../dist", import.meta.url));

export type Library = typeof import("../../src/index.js") &
  Pick<typeof import("../../src/http.js"), "createApi" | "createSync" | "setActor">;

/** Returns the name and the code of each file of the built library. */
export const readLibrary = async (): Promise<(readonly [string, string])[]> => {
  const names = (await readdir(DIST)).filter((name) => name.endsWith(".js"));
  return Promise.all(names.map(async (name) => [name, await readFile(join(DIST, name), "utf8")] as const));
};

/** Loads a separate copy of the built library, as a bundler does for each route. Call it outside of a test. */
export const loadCopy = async (edit = (code: string): string => code): Promise<Library> => {
  const root = await mkdtemp(join(tmpdir(), "concordat-copy-"));
  afterAll(() => rm(root, { recursive: true }));
  // Vitest does not transform the files in node_modules.
  const folder = join(root, "node_modules/concordat");
  await mkdir(folder, { recursive: true });
  await symlink(fileURLToPath(new URL("../../../../node_modules/lmdb", import.meta.url)), join(folder, "../lmdb"));
  await writeFile(join(folder, "package.json"), '{ "type": "module" }');
  for (const [name, code] of await readLibrary()) await writeFile(join(folder, name), edit(code));
  const load = (name: string) => import(pathToFileURL(join(folder, name)).href);
  return { ...(await load("http.js")), ...(await load("index.js")) };
};
