import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { TARBALLS } from "./pack.js";

const run = promisify(execFile);

const { version } = JSON.parse(readFileSync(new URL("../../../../package.json", import.meta.url), "utf8"));

/** Returns the command that installs the build under test. A page's own command may install the registry's version. */
export const installCommand = (): string =>
  `npm install "${join(TARBALLS, `concordat-${version}.tgz`)}" --no-audit --no-fund --prefer-offline --loglevel=error`;

/** Installs the build under test into a new, empty directory, and fetches its dependencies from the registry. */
export const installInto = async (name: string): Promise<string> => {
  const folder = await mkdtemp(join(tmpdir(), `concordat-${name}-`));
  await run("sh", ["-c", installCommand()], { cwd: folder });
  return folder;
};
