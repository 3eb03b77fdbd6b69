import { lstatSync, readlinkSync, type Stats } from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import type { Account } from "./account.js";

/** The lookup of one name while the operating system resolves a path. */
export interface PathStep {
  /** The path of the entry, in which only the last component can be a link. */
  readonly path: string;
  readonly directory: Stats;
  /** The entry itself, even if it is a link. It is absent if the name does not exist. */
  readonly entry: Stats | undefined;
}

/** Linux gives up after this many links. */
const LINKS_MAX = 40;
const STICKY = 0o1000;
export const GROUP_WRITE = 0o020;
export const OTHERS_WRITE = 0o002;

/** Lists the lookups that resolve `path`, including those in the targets of links, up to the first missing name. */
export const tracePath = (path: string): PathStep[] => {
  const typed = isAbsolute(path) ? path : `${process.cwd()}/${path}`;
  // After a link, `..` means one directory to the operating system and another to `resolve`. Commands use both forms.
  return typed.split("/").includes("..") ? [...traceNames(resolve(path)), ...traceNames(typed)] : traceNames(typed);
};

const traceNames = (absolutePath: string): PathStep[] => {
  const steps: PathStep[] = [];
  const names = absolutePath.split("/");
  let current = "/";
  let links = 0;
  for (let name = names.shift(); name !== undefined && links <= LINKS_MAX; name = names.shift()) {
    const path = join(current, name);
    if (["", ".", ".."].includes(name)) {
      current = path;
      continue;
    }
    const entry = findEntry(path);
    steps.push({ path, directory: lstatSync(current), entry });
    if (entry === undefined) break;
    if (entry.isSymbolicLink()) {
      const target = readlinkSync(path);
      names.unshift(...target.split("/"));
      links += 1;
      if (isAbsolute(target)) current = "/";
    } else current = path;
  }
  return steps;
};

const findEntry = (path: string): Stats | undefined => {
  try {
    return lstatSync(path);
  } catch {
    return undefined;
  }
};

/** Returns whether `account` can decide what a name refers to, for example by putting a link in its place. */
export const canRedirect = ({ uid, groups }: Account, { directory, entry }: PathStep): boolean => {
  if (directory.uid === uid || (entry?.isSymbolicLink() && entry.uid === uid)) return true;
  const canWrite = (directory.mode & (groups.includes(directory.gid) ? GROUP_WRITE : OTHERS_WRITE)) !== 0;
  return canWrite && (!isSticky(directory) || entry === undefined || entry.uid === uid);
};

/** Returns whether only the owner of an entry in this directory can replace that entry, as in /tmp. */
export const isSticky = ({ mode }: Stats): boolean => (mode & STICKY) !== 0;

/** Returns whether all users, or the members of a group other than root's, can write to a file or directory. */
export const isShared = ({ gid, mode }: Stats): boolean =>
  (mode & OTHERS_WRITE) !== 0 || (gid !== 0 && (mode & GROUP_WRITE) !== 0);
