import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { expect, it, onTestFinished } from "vitest";
import { freePort } from "../../../apps/node/test/testing/free-port.js";

interface Example {
  readonly packages: readonly string[];
  readonly code: string;
  readonly typescript: string | undefined;
  readonly output: string;
}

type Packages = ReadonlyMap<string, { readonly folder: string; readonly manifest: { readonly private?: boolean } }>;

const root = new URL("../../../", import.meta.url);
const { readmeExample }: { readmeExample: (readme: string, checkout: string) => Example } = await import(
  new URL("scripts/lib/readme-example.mjs", root).href
);
const { workspacePackages }: { workspacePackages: (parent: string) => Packages } = await import(
  new URL("scripts/lib/workspace.mjs", root).href
);

const packages = workspacePackages("packages");
const folderOf = (name: string): string => fileURLToPath(new URL(packages.get(name)?.folder ?? name, root));
const published = [...packages].filter(([, { manifest }]) => !manifest.private).map(([name]) => name);

const installedFolder = (name: string): string =>
  dirname(createRequire(import.meta.url).resolve(`${name}/package.json`));

/** Returns the errors of a strict type check, which includes the declarations of the installed packages. */
const checkTypes = async (cwd: string, source: string): Promise<string> => {
  await writeFile(join(cwd, "example.mts"), source);
  const options = "--noEmit --strict --module nodenext --target es2023 --types node".split(" ");
  const typeRoots = ["--typeRoots", dirname(installedFolder("@types/node"))];
  const args = [join(installedFolder("typescript"), "bin/tsc"), ...options, ...typeRoots, "example.mts"];
  return promisify(execFile)(process.execPath, args, { cwd }).then(
    () => "",
    (error) => `${error.message}${error.stdout}`,
  );
};

it.each([...published, "apps/node"])(
  "the README of %s has no relative link, which would break once installed",
  (name) => {
    expect(readFileSync(join(folderOf(name), "README.md"), "utf8").match(/\]\((?!https?:|#)[^)]+\)/g)).toBeNull();
  },
);

// create-concordat is a command, which starter.test.ts runs.
const libraries = published.filter((name) => name !== "create-concordat");

it.for(libraries)("the example in the README of %s prints the documented output", async (name, { skip }) => {
  const example = readmeExample(readFileSync(join(folderOf(name), "README.md"), "utf8"), fileURLToPath(root));
  expect(example.packages).toContain(name);

  const env = { ...process.env };
  if (example.code.includes("DATABASE_URL")) {
    const server = await startPostgres();
    if (server === undefined) return skip("PostgreSQL is not installed.");
    onTestFinished(() => server.stop());
    env.DATABASE_URL = server.url;
  }

  // The example can import only the packages that the README tells the reader to install.
  const cwd = await mkdtemp(join(tmpdir(), "concordat-readme-"));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await mkdir(join(cwd, "node_modules/@concordat"), { recursive: true });
  for (const one of example.packages) {
    const folder = packages.has(one) ? folderOf(one) : installedFolder(one);
    await symlink(folder, join(cwd, "node_modules", one), "junction");
  }
  const port = String(await freePort());
  await writeFile(join(cwd, "example.mjs"), example.code.replaceAll("8444", port));

  const { stdout } = await promisify(execFile)(process.execPath, ["example.mjs"], { cwd, env });
  expect(stdout.replaceAll(port, "8444")).toBe(example.output);
  if (example.typescript) expect(await checkTypes(cwd, example.typescript)).toBe("");
});
