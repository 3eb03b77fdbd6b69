import { cp, mkdir, rename, symlink } from "node:fs/promises";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { commandLineOf, syncLibraryOf, unpackProgram } from "../../testing/released-program.js";

/** The rolling upgrade starts from version 0.9.0. */
const RELEASE = "b2a832b";
const ROOT = fileURLToPath(new URL("../../../../../", import.meta.url));

/** One installed version of Concordat. */
export interface Installation {
  /** The path to the `concordat` script. */
  readonly command: string;
  readonly client: typeof import("@concordat/client");
}

export const APPLICATION = "shop-application.mjs";

/** Copies the built package and the shop's application into a run's directory, where no later build disturbs them. */
export const installCurrent = async (directory: string): Promise<Installation> => {
  const installed = join(directory, "node_modules/concordat");
  await mkdir(installed, { recursive: true });
  const filter = (path: string): boolean => basename(path) !== "types";
  for (const name of ["package.json", "dist"])
    await cp(join(ROOT, "packages/concordat", name), join(installed, name), { recursive: true, filter });
  for (const name of ["lmdb", "@hono"])
    await symlink(join(ROOT, "node_modules", name), join(directory, "node_modules", name));
  await cp(new URL(APPLICATION, import.meta.url), join(directory, APPLICATION));
  const mutant = process.env.CONCORDAT_CHAOS_MUTANT;
  if (mutant) await cp(mutant, join(installed, "dist"), { recursive: true });
  return { command: join(installed, "dist/cli.cjs"), client: await import(join(installed, "dist/client/index.js")) };
};

export const installReleased = async (directory: string): Promise<Installation> => {
  const installed = join(directory, "node_modules/released");
  await rename(await unpackProgram(RELEASE), installed);
  return { command: commandLineOf(installed), client: (await syncLibraryOf(installed)).client };
};
