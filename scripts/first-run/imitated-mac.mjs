import { copyFileSync, existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";

/**
 * A user's temporary folder on macOS has 56 bytes once the link `/var` is resolved. Linux allows four more bytes in
 * the path of a socket, so the same sockets fit into a folder that is four bytes longer.
 */
const TEMPORARY_PATH_BYTES = 56 + 4;

const LINUX_PROGRAMS = ["flock", "ss"];

/**
 * Prepares those traits of a Mac that Linux can imitate, inside `folder`. Returns the variables that turn them on, the
 * only folder of system programs to use, and a shell command to run first.
 *
 * @type {(folder: string, programFolders: string[]) => { env: Record<string, string>, programs: string, setUp: string }}
 */
export const imitateMac = (folder, programFolders) => {
  const parent = join(folder, "private/var");
  const name = "T".padEnd(TEMPORARY_PATH_BYTES - Buffer.byteLength(`${parent}/`), "x");
  mkdirSync(join(parent, name), { recursive: true });
  symlinkSync("private/var", join(folder, "var"));

  const programs = join(folder, "programs");
  mkdirSync(programs);
  const linked = new Set(LINUX_PROGRAMS);
  for (const source of programFolders.filter((path) => existsSync(path)))
    for (const program of readdirSync(source).filter((one) => !linked.has(one))) {
      linked.add(program);
      symlinkSync(join(source, program), join(programs, program));
    }

  // The user may be unable to read this checkout.
  const preload = join(folder, "large-pages.cjs");
  copyFileSync(join(import.meta.dirname, "large-pages.cjs"), preload);

  const env = {
    TMPDIR: `${join(folder, "var", name)}/`,
    NODE_OPTIONS: `--require ${preload}`,
    TZ: "America/Los_Angeles",
  };
  // As on macOS, only the soft limit is low.
  return { env, programs, setUp: "ulimit -S -n 256" };
};
