import { mkdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "@concordat/storage/durable-files";
import { codeOf, systemReason } from "@concordat/system";
import { writeWholeFile } from "@concordat/system/files";

/** The error codes with which a file system says that it lacks an operation. */
const UNSUPPORTED = ["EINVAL", "ENOSYS", "ENOTSUP", "EOPNOTSUPP"];

/** Returns an error handler that rethrows every error without one of the `codes`. */
export const ignoring =
  (...codes: readonly string[]) =>
  (error: unknown): undefined => {
    if (!codes.includes(codeOf(error) ?? "")) throw error;
  };

/** On a network share, the mount options can fix each file's owner and mode, and the server syncs its directories. */
const share = {
  onPermissionsError: ignoring("EACCES", "EPERM", ...UNSUPPORTED),
  syncDirectory: (directory: string): Promise<void> => syncDirectory(directory).catch(ignoring(...UNSUPPORTED)),
};

/** Writes a file atomically and durably, even on a network share. */
export const writeArchiveFile: typeof writeWholeFile = (path, options, write) =>
  writeWholeFile(path, { ...options, share }, write).catch(naming("write", path));

/** Durably creates a folder unless it exists, and returns its path. */
export const durableFolder = async (parent: string, name: string): Promise<string> => {
  const path = join(parent, name);
  await mkdir(path, { mode: 0o770 }).catch(ignoring("EEXIST"));
  await share.syncDirectory(parent).catch(naming("create", path));
  return path;
};

/**
 * Returns the permissions for the archive's files. The group may read them only if the directory admits the group and
 * nobody else. The usual mode 0755 is no such decision, and on some systems all users share one group.
 */
export const fileModeIn = async (directory: string): Promise<number> => {
  const { mode } = await stat(directory);
  return (mode & 0o007) === 0 ? mode & 0o640 : 0o600;
};

export const readText = (path: string): Promise<string | undefined> =>
  readFile(path, "utf8").catch(ignoring("ENOENT")).catch(naming("read", path));

export const writeText = (path: string, text: string, mode: number): Promise<void> =>
  writeArchiveFile(path, { force: true, mode }, (append) => append(Buffer.from(text)));

/** Returns an error handler that adds the path, which Node.js omits from the errors of an open file. */
const naming =
  (action: string, path: string) =>
  (cause: unknown): never => {
    if (Object(cause).syscall === undefined) throw cause;
    const error = new Error(`Cannot ${action} ${path}: ${systemReason(cause)}. Check the archive's disk.`, { cause });
    throw Object.assign(error, { code: codeOf(cause) });
  };
