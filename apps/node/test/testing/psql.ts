import { execFile } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const DEBIAN = "/usr/lib/postgresql";

/** The binary directory of the newest PostgreSQL version installed from Debian, or `undefined` if none is installed. */
export const POSTGRES_PROGRAMS = (existsSync(DEBIAN) ? readdirSync(DEBIAN) : [])
  .sort((one, other) => Number(other) - Number(one))
  .map((version) => join(DEBIAN, version, "bin"))
  .find((directory) => existsSync(join(directory, "initdb")));

/** Runs a script in one `psql` session, and returns its output. Rejects at the first error. */
export const psql = async (url: string, script: string, ...options: string[]): Promise<string> => {
  const args = ["--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1", ...options, url];
  const running = promisify(execFile)(join(POSTGRES_PROGRAMS ?? "", "psql"), args);
  // Ignore write errors, because psql exits without reading its input if it cannot connect. Its exit code reports that
  // failure.
  running.child.stdin?.on("error", () => undefined).end(script);
  return (await running).stdout;
};
