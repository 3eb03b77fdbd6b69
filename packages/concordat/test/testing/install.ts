import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { TARBALLS } from "./pack.js";

const run = promisify(execFile);

/**
 * Runs a guide's `npm install` command in a new, empty directory, using the packed tarballs and fetching their
 * dependencies from the registry. Guides with the same command each receive a copy of a single cached installation.
 */
export const installInto = async (name: string, command: string): Promise<string> => {
  const folder = await mkdtemp(join(tmpdir(), `concordat-${name}-`));
  const line = command.replace("/path/to/concordat/tarballs", TARBALLS);
  if (!/^npm install \S+$/.test(line)) throw new Error(`Expected an npm install command, but got: ${line}`);
  const installed = join(process.env.CONCORDAT_INSTALLED ?? folder, Buffer.from(command).toString("base64url"));
  if (!existsSync(installed)) {
    await mkdir(installed, { recursive: true });
    await run("sh", ["-c", `${line} --no-audit --no-fund --prefer-offline --loglevel=error`], { cwd: installed });
  }
  await cp(installed, folder, { recursive: true, verbatimSymlinks: true });
  return folder;
};
