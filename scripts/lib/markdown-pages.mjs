import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** @typedef {{ path: string, text: string }} Page */

const root = fileURLToPath(new URL("../..", import.meta.url));

/**
 * Returns the tracked Markdown files whose instructions a release updates. CONTRIBUTING.md is excluded, because it
 * quotes the instructions that a release replaces.
 *
 * @type {() => Page[]}
 */
export const readPages = () =>
  execFileSync("git", ["ls-files", "-z", "*.md", ":!CONTRIBUTING.md", ":!.changeset"], { cwd: root, encoding: "utf8" })
    .split("\0")
    .filter((path) => path !== "" && existsSync(join(root, path)))
    .map((path) => ({ path, text: readFileSync(join(root, path), "utf8") }));

/** @type {(pages: Page[]) => void} */
export const writePages = (pages) => {
  for (const { path, text } of pages) writeFileSync(join(root, path), text);
};
