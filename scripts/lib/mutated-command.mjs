import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildCommand } from "../bundle/command.mjs";
import { root } from "../bundle/workspace-sources.mjs";

/** Builds the `concordat` command with a mutant's bug. Returns its directory, which is removed when this process ends. */
export const buildMutatedCommand = async ({ file, find, replace }) => {
  const directory = mkdtempSync(join(tmpdir(), "concordat-mutant-"));
  process.on("exit", () => rmSync(directory, { recursive: true }));
  const mutate = ({ path }) =>
    path === join(root, file)
      ? { contents: readFileSync(path, "utf8").replace(find, () => replace), loader: "ts" }
      : undefined;
  await buildCommand(directory, [{ name: "mistake", setup: ({ onLoad }) => onLoad({ filter: /\.ts$/ }, mutate) }]);
  return directory;
};
