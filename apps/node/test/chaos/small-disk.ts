import { execFile } from "node:child_process";
import { cp, mkdir, rename } from "node:fs/promises";
import { promisify } from "node:util";

const run = promisify(execFile);

export interface SmallDisk {
  /** The command prefix that starts the daemon with the size limit. */
  readonly launcher: readonly string[];
  /** Lifts the size limit. `pid` is the daemon's process ID. */
  freeSpace(pid: number): Promise<void>;
  remove(): Promise<void>;
}

/**
 * Moves `directory` to a small file system if this user can mount one. Otherwise, limits the size of the daemon's
 * files.
 */
export const smallDisk = async (directory: string, mebibytes: number): Promise<SmallDisk> => {
  const before = `${directory}.before`;
  await rename(directory, before);
  await mkdir(directory, { mode: 0o700 });
  const mounted = await mount(directory, mebibytes);
  await cp(before, directory, { recursive: true });
  if (!mounted) return limitedFiles(mebibytes);
  return {
    launcher: [],
    freeSpace: async () => void (await run("mount", ["-o", "remount,size=256m", directory])),
    remove: async () => void (await run("umount", ["--lazy", directory])),
  };
};

const mount = (directory: string, mebibytes: number): Promise<boolean> =>
  run("mount", ["-t", "tmpfs", "-o", `size=${mebibytes}m,mode=0700`, "tmpfs", directory]).then(
    () => true,
    () => false,
  );

const limitedFiles = (mebibytes: number): SmallDisk => ({
  launcher: ["prlimit", `--fsize=${mebibytes * 2 ** 20}:unlimited`],
  freeSpace: async (pid) => void (await run("prlimit", ["--pid", String(pid), "--fsize=unlimited"])),
  remove: async () => undefined,
});
