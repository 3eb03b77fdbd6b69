import { readdirSync, readFileSync } from "node:fs";

export const ROOT = new URL("../../../../", import.meta.url);

const filesBelow = (folder: string): string[] =>
  readdirSync(new URL(folder, ROOT), { withFileTypes: true })
    .filter(({ name }) => !["node_modules", "dist"].includes(name) && !name.startsWith("."))
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(`${folder}${entry.name}/`) : [`${folder}${entry.name}`]));

const FOLDERS = ["apps/", "docs/", "examples/", "packages/", "scripts/", "spec/"];

/** All source files, relative to the repository root. Installed and built files are excluded. */
export const REPOSITORY_FILES: readonly string[] = FOLDERS.flatMap(filesBelow);

export const textOfFile = (path: string): string => readFileSync(new URL(path, ROOT), "utf8");
