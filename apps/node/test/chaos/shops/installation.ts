import { execFile } from "node:child_process";
import { cp, mkdir, readFile, rename, symlink, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { syncLibraryOf, unpackProgram } from "../../testing/released-program.js";

const ROOT = fileURLToPath(new URL("../../../../../", import.meta.url));

/** One installed version of Concordat. */
export interface Installation {
  /** The path to the `concordat` script. */
  readonly command: string;
  readonly client: typeof import("@concordat/client");
}

export const APPLICATION = "shop-application.mjs";
export const HEADQUARTERS_APPLICATION = "headquarters-application.mjs";

/** Copies the built package and the applications into a run's directory, where no later build disturbs them. */
export const installCurrent = async (directory: string): Promise<Installation> => {
  const installed = await copyPackage(directory);
  for (const name of ["lmdb", "pg", "@hono"])
    await symlink(join(ROOT, "node_modules", name), join(directory, "node_modules", name));
  for (const name of [APPLICATION, HEADQUARTERS_APPLICATION])
    await cp(new URL(name, import.meta.url), join(directory, name));
  const mutant = process.env.CONCORDAT_CHAOS_MUTANT;
  if (mutant) await cp(mutant, join(installed, "dist"), { recursive: true });
  return { command: join(installed, "dist/cli.cjs"), client: await import(join(installed, "dist/client/index.js")) };
};

/** Installs version 2.0.0, and returns its client. */
export const installReleasedClient = async (directory: string): Promise<Installation["client"]> => {
  const installed = join(directory, "node_modules/released");
  await rename(await unpackProgram(), installed);
  return (await syncLibraryOf(installed)).client;
};

/** Makes a production build of the shop with the configuration of the Next.js example, and returns its start script. */
export const buildNextShop = async (cwd: string): Promise<string> => {
  const readManifest = async (folder: string) => JSON.parse(await readFile(join(ROOT, folder, "package.json"), "utf8"));
  const [example, lmdb] = [await readManifest("examples/nextjs"), await readManifest("node_modules/lmdb")];
  const dependencies = { ...example.dependencies, lmdb: lmdb.version };
  await cp(new URL("next-shop", import.meta.url), cwd, { recursive: true });
  await cp(join(ROOT, "examples/nextjs/next.config.ts"), join(cwd, "next.config.ts"));
  await writeFile(join(cwd, "package.json"), JSON.stringify({ ...example, dependencies }));
  await writeFile(join(cwd, "settings.json"), "{}");
  const { NODE_ENV: _, NODE_PATH: __, ...inherited } = process.env;
  const npm = (...args: string[]) =>
    promisify(execFile)("npm", args, { cwd, env: { ...inherited, NEXT_TELEMETRY_DISABLED: "1" } });
  await npm("install", "--no-audit", "--no-fund", "--prefer-offline");
  await copyPackage(cwd);
  await npm("run", "build");
  return join(cwd, "start.mjs");
};

/** Copies the built package and the shop's node into a project, and returns the package's folder. */
const copyPackage = async (directory: string): Promise<string> => {
  const installed = join(directory, "node_modules/concordat");
  await mkdir(installed, { recursive: true });
  const filter = (path: string): boolean => basename(path) !== "types";
  for (const name of ["package.json", "dist"])
    await cp(join(ROOT, "packages/concordat", name), join(installed, name), { recursive: true, filter });
  await cp(new URL("shop-node.mjs", import.meta.url), join(directory, "shop-node.mjs"));
  return installed;
};
