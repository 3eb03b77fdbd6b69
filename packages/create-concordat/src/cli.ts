#!/usr/bin/env node
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { createProject, type Template } from "./create-project.js";

const USAGE = `Usage: create-concordat [DIRECTORY] [OPTIONS]

Creates a chain of shops in DIRECTORY, which is "my-chain" by default.

  --concordat FILE  Use this tarball of concordat instead of the registry's version.
  --no-install      Do not run "npm install".
  -h, --help        Show this help.
`;

const OPTIONS = {
  concordat: { type: "string" },
  "no-install": { type: "boolean" },
  help: { type: "boolean", short: "h" },
} as const;

/** Runs the command, and returns the text to print. */
const run = (): string => {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  if (values.help) return USAGE;
  const [directory = "my-chain", extra] = positionals;
  if (extra !== undefined) throw new Error(`Unexpected argument "${extra}".\n\n${USAGE}`);

  const template: Template = JSON.parse(readFileSync(new URL("template.json", import.meta.url), "utf8"));
  createProject(template, directory, values.concordat);
  if (!values["no-install"]) install(directory);
  const steps = [`cd ${quotePath(directory)}`, ...(values["no-install"] ? ["npm install"] : []), "npm run dev"];
  return `\nCreated ${directory}. To start headquarters and two shops, run:\n\n  ${steps.join("\n  ")}\n`;
};

/** Quotes a path that a shell would split or expand. Double quotes also work in Windows's `cmd`. */
const quotePath = (path: string): string => {
  if (/^[\w./:-]+$/.test(path)) return path;
  return /[$!`"]/.test(path) ? `'${path.replaceAll("'", "'\\''")}'` : `"${path}"`;
};

const install = (directory: string): void => {
  // On Windows, npm is a batch file, which only a shell can run.
  const { status } = spawnSync("npm install --no-audit --no-fund", { cwd: directory, shell: true, stdio: "inherit" });
  if (status !== 0)
    throw new Error(`Created "${directory}", but could not install its dependencies. Run "npm install" there.`);
};

try {
  process.stdout.write(run());
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
  process.exitCode = 1;
}
