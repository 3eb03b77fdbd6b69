import { lstatSync, mkdirSync, realpathSync, type Stats } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, isAbsolute, join } from "node:path";

const WRITABLE_BY_OTHERS = 0o022;
/** In a directory with this bit, such as `/tmp`, only the owner of an entry can rename or remove it. */
const STICKY = 0o1000;

/**
 * Returns the real path of the user's cache directory for Concordat, and creates the directory if it is missing.
 * Returns `undefined` if another user could write to the directory, or could replace it. The environment alone proves
 * nothing, because `sudo -E` passes an ordinary user's variables to root.
 *
 * @throws if a directory cannot be examined or created.
 */
export const openCacheDirectory = (userId: number): string | undefined => {
  const { XDG_CACHE_HOME: configured = "" } = process.env;
  const base = isAbsolute(configured) ? configured : join(homedir(), ".cache");
  const directory = openProtected(join(base, "concordat"), userId, 2);
  return directory !== undefined && isPrivate(lstatSync(directory), userId) ? directory : undefined;
};

/** Returns whether the user owns a file or a directory, and nobody else may write to it. */
export const isPrivate = ({ mode, uid }: Stats, userId: number): boolean =>
  uid === userId && (mode & WRITABLE_BY_OTHERS) === 0;

/** Resolves a path that only root and the user control. Up to `missingMax` of its last directories are created. */
const openProtected = (path: string, userId: number, missingMax: number): string | undefined => {
  if (missingMax === 0 || lstatSync(path, { throwIfNoEntry: false }) !== undefined) {
    const real = realpathSync.native(path);
    return isProtected(real, userId) ? real : undefined;
  }
  const parent = openProtected(dirname(path), userId, missingMax - 1);
  if (parent === undefined) return undefined;
  const created = join(parent, basename(path));
  mkdirSync(created, 0o700);
  return created;
};

const isProtected = (path: string, userId: number): boolean => {
  const stats = lstatSync(path);
  const hasTrustedOwner = stats.uid === userId || stats.uid === 0;
  const isClosed = (stats.mode & WRITABLE_BY_OTHERS) === 0 || (stats.mode & STICKY) !== 0;
  return stats.isDirectory() && hasTrustedOwner && isClosed && (path === "/" || isProtected(dirname(path), userId));
};
