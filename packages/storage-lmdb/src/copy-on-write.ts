/*
 * LMDB writes to its lock file through a memory map, even for a read. A copy-on-write file system needs a new block for
 * such a write, and kills the process with SIGBUS if the disk is full. Allocating the file in advance does not help.
 */
import { execFile } from "node:child_process";
import { appendFile, mkdtemp, rm, statfs, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { StorageError } from "@concordat/storage";
import { freeBytes, hasDiskSpace } from "./disk-space.js";

/** The file system types that Linux reports. */
const [BTRFS, ZFS, BCACHEFS] = [0x9123_683e, 0x2fc1_2fc1, 0xca45_1a4e];

const SHARED_MEMORY = "/dev/shm";

/** More than any lock file needs. */
const LOCK_BYTES_MAX = 512 << 10;

/**
 * Calls `open` with a path for the LMDB file `file`, which no other process may open. On a copy-on-write file system,
 * that path is a link in shared memory, so that LMDB creates its lock file there. Both names are removed afterwards.
 */
export const withLockInMemory = async <T>(file: string, open: (path: string) => Promise<T>): Promise<T> => {
  if (!(await isOnCopyOnWrite(file)) || (await freeBytes(SHARED_MEMORY)) < LOCK_BYTES_MAX) return open(file);
  const directory = await mkdtemp(join(SHARED_MEMORY, "concordat-lock-")).catch(() => undefined);
  if (directory === undefined) return open(file);
  try {
    await symlink(file, join(directory, "database"));
    return await open(join(directory, "database"));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
};

/**
 * Prepares the lock file of the existing LMDB file `file`, which other processes must be able to find. On btrfs, a new
 * lock file gets the attribute that disables copy-on-write.
 *
 * @returns `replace` if the lock file lacks that attribute, which only an empty file can get.
 * @throws StorageError `store_full` if opening `file` would crash the process.
 */
export const prepareSharedLock = async (file: string): Promise<"ready" | "replace"> => {
  if (!(await isOnCopyOnWrite(file))) return "ready";
  const lock = `${file}-lock`;
  let attributes: string | undefined;
  if ((await fileSystemOf(file)) === BTRFS) {
    // Never open an existing lock file, because closing it would release this process's locks on the file.
    await appendFile(lock, "", { flag: "ax", mode: 0o600 }).then(
      () => outputOf("chattr", "+C", lock),
      () => undefined,
    );
    attributes = (await outputOf("lsattr", lock))?.split(" ")[0];
  }
  if (attributes?.includes("C")) return "ready";
  if (!(await hasDiskSpace(file, LOCK_BYTES_MAX)))
    throw new StorageError("store_full", `Cannot lock ${file}: the disk is full. Free up disk space and try again.`);
  return attributes === undefined ? "ready" : "replace";
};

const isOnCopyOnWrite = async (file: string): Promise<boolean> =>
  [BTRFS, ZFS, BCACHEFS].includes(await fileSystemOf(file));

const fileSystemOf = async (file: string): Promise<number> => {
  try {
    return (await statfs(dirname(file))).type >>> 0;
  } catch {
    return 0;
  }
};

/** Returns `undefined` if the program is missing or fails. */
const outputOf = (program: string, ...parameters: string[]): Promise<string | undefined> =>
  new Promise((resolve) => {
    execFile(program, parameters, (error, stdout) => resolve(error ? undefined : stdout));
  });
