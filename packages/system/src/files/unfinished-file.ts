import { createHash, randomBytes } from "node:crypto";
import { open, readdir, rm, stat, unlink } from "node:fs/promises";
import { hostname } from "node:os";
import { basename, dirname, join } from "node:path";

/** Nobody has written to a file for so long, by the clock of its file system: whoever began it has ended. */
const IDLE_MS = 3_600_000;

/** `.NAME.` and 12 hexadecimal digits: 4 of the machine, 6 of the process, 2 of the file. */
const UNFINISHED = /^\.(.+)\.([0-9a-f]{4})([0-9a-f]{6})[0-9a-f]{2}$/;

const machineMark = createHash("sha256").update(hostname()).digest("hex").slice(0, 4);
const processMark = process.pid.toString(16).padStart(6, "0").slice(-6);
let fileMark = randomBytes(1)[0] as number;

/** What this process is writing. After a restart in a container, it has the number of the one before. */
const begun = new Set<string>();

/**
 * Where `path` is written until it is whole: hidden beside it, under a name that says who writes it. Call
 * `endUnfinished` once it is there, or removed.
 */
export const beginUnfinished = (path: string): string => {
  fileMark = (fileMark + 1) % 256;
  const mark = machineMark + processMark + fileMark.toString(16).padStart(2, "0");
  const unfinished = join(dirname(path), `.${basename(path)}.${mark}`);
  begun.add(unfinished);
  return unfinished;
};

export const endUnfinished = (unfinished: string): void => void begun.delete(unfinished);

/** What killed runs have left in `directory`. @param name of the file that was to be written; any by default */
export const leftoversIn = async (directory: string, name?: string): Promise<string[]> => {
  const found = (await readdir(directory).catch(() => [])).flatMap((file) => {
    const [, target, machine, owner = ""] = UNFINISHED.exec(file) ?? [];
    const path = join(directory, file);
    if (target === undefined || (name !== undefined && target !== name) || begun.has(path)) return [];
    return [{ path, isRunning: machine === machineMark ? isRunning(Number.parseInt(owner, 16)) : undefined }];
  });
  const nowMs = found.some((one) => one.isRunning === undefined) ? await fileSystemTime(directory) : undefined;
  const left: string[] = [];
  for (const { path, isRunning } of found)
    if (isRunning === false || (isRunning === undefined && (await isIdle(path, nowMs)))) left.push(path);
  return left;
};

/** Removes what killed runs have left of the file `path`. */
export const removeLeftoversOf = async (path: string): Promise<void> => {
  for (const left of await leftoversIn(dirname(path), basename(path)))
    await rm(left, { recursive: true, force: true }).catch(() => undefined);
};

const isRunning = (pid: number): boolean => {
  if (pid === process.pid) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return Object(error).code === "EPERM";
  }
};

const isIdle = async (path: string, nowMs: number | undefined): Promise<boolean> => {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && nowMs !== undefined && nowMs - found.mtimeMs > IDLE_MS;
};

/** A disk on the network, or one that was written with a wrong clock, has a time of its own. */
const fileSystemTime = async (directory: string): Promise<number | undefined> => {
  const path = beginUnfinished(join(directory, "time"));
  try {
    const file = await open(path, "wx", 0o600);
    const { mtimeMs } = await file.stat().finally(() => file.close());
    await unlink(path);
    return mtimeMs;
  } catch {
    return undefined;
  } finally {
    endUnfinished(path);
  }
};
