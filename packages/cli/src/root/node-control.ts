import { accessSync, constants, lstatSync, readdirSync, type Stats } from "node:fs";
import { basename, dirname, join } from "node:path";
import { OWNED_FILES } from "@concordat/daemon/files/internal";
import { GROUP_WRITE, isShared, isSticky, OTHERS_WRITE, type PathStep, tracePath } from "./path-steps.js";

/** An entry that belongs to a user other than root. That user controls every path that leads through the entry. */
export type OwnedStep = PathStep & { readonly entry: Stats };

/** Lists the entries on the way to `path` that do not belong to root. */
export const findOwnedSteps = (path: string): OwnedStep[] => {
  // In a user namespace, the files of the machine's real root appear under another user ID.
  const trusted = [0, lstatSync("/").uid];
  return tracePath(path).filter(
    (step): step is OwnedStep => step.entry !== undefined && !trusted.includes(step.entry.uid),
  );
};

/**
 * Lists the entries that show who controls a data directory. The root of a volume often belongs to root, and then the
 * files in it identify the node's user.
 */
export const findDataOwners = (directory: string): OwnedStep[] => {
  const owned = OWNED_FILES.flatMap((name) => findOwnedSteps(join(directory, name)));
  if (owned.length > 0) return owned;
  const entry = tracePath(directory).at(-1)?.entry;
  if (!entry?.isDirectory() || (entry.mode & (GROUP_WRITE | OTHERS_WRITE)) === 0) return [];
  // A user who can write to the volume may have removed those files, and left others.
  return readdirSync(directory).flatMap((name) => findOwnedSteps(join(directory, name)));
};

/** Returns the group through which a node writes to root's volume. The user database may not list that membership. */
export const findVolumeGroups = ([first]: readonly OwnedStep[]): number[] => {
  if (first === undefined || !OWNED_FILES.includes(basename(first.path))) return [];
  const { gid, mode } = first.directory;
  return (mode & (GROUP_WRITE | OTHERS_WRITE)) === GROUP_WRITE ? [gid] : [];
};

/** Returns `path` or a directory on the way to it, if users other than root can change it. */
export const findExposedPath = (path: string): string | undefined => {
  const steps = tracePath(path);
  const last = steps.at(-1);
  return [
    ...findOwnedSteps(path).map((step) => step.path),
    ...steps.filter(({ directory }) => isShared(directory) && !isSticky(directory)).map((step) => dirname(step.path)),
    ...(last?.entry && (last.entry.isFile() || last.entry.isDirectory()) && isShared(last.entry) ? [last.path] : []),
  ].find(isWritable);
};

/** Kubernetes mounts a ConfigMap with write permission for everybody, but read-only. */
const isWritable = (path: string): boolean => {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
};
