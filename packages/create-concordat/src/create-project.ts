import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";

export interface Template {
  /** The version of `concordat` that the files were written for. */
  readonly version: string;
  /** The contents of the starter's files, by relative path. */
  readonly files: Readonly<Record<string, string>>;
}

/**
 * Writes the starter to a new or empty directory. After a failure, the directory is empty again.
 *
 * @param tarball a packed `concordat` to use instead of the registry's. The project gets a copy, so that it also installs
 * on other machines.
 */
export const createProject = ({ files, version }: Template, directory: string, tarball?: string): void => {
  if (existsSync(directory) && !(statSync(directory).isDirectory() && listContents(directory).length === 0))
    throw new Error(`"${directory}" already exists, and is not an empty directory. Choose another name.`);
  if (tarball !== undefined && !(tarball.endsWith(".tgz") && existsSync(tarball)))
    throw new Error(`There is no tarball "${tarball}". Run "npm run pack:concordat" in a clone to build one.`);

  const contents = new Map<string, string | Uint8Array>(Object.entries(files));
  let concordat = `^${version}`;
  if (tarball !== undefined) {
    const copy = `vendor/${basename(tarball)}`;
    contents.set(copy, readFileSync(tarball));
    concordat = `file:${copy}`;
  }
  const manifest = JSON.parse(files["package.json"] ?? "{}");
  Object.assign(manifest, { name: packageNameOf(directory), dependencies: { concordat, ...manifest.dependencies } });
  contents.set("package.json", `${JSON.stringify(manifest, undefined, 2)}\n`);
  writeAll(directory, contents);
};

const writeAll = (directory: string, contents: ReadonlyMap<string, string | Uint8Array>): void => {
  mkdirSync(directory, { recursive: true });
  try {
    for (const [path, content] of contents) {
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), content);
    }
  } catch (error) {
    for (const name of listContents(directory)) rmSync(join(directory, name), { recursive: true });
    throw error;
  }
};

/** A new Git repository counts as empty. */
const listContents = (directory: string): string[] => readdirSync(directory).filter((name) => name !== ".git");

const packageNameOf = (directory: string): string => {
  const words = basename(resolve(directory)).match(/[a-z\d]+/gi) ?? ["chain"];
  return words.join("-").toLowerCase();
};
