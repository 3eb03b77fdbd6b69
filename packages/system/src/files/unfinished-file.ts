import { createHash, randomBytes } from "node:crypto";
import { lstat, open, readdir, rm, stat, unlink } from "node:fs/promises";
import { hostname } from "node:os";
import { basename, dirname, join } from "node:path";

/**
 * A temporary file from another machine is considered abandoned after this much idle time, measured by the file
 * system's clock.
 */
const IDLE_MS = 3_600_000;

/**
 * Matches temporary names of the form `.NAME.` plus 12 hex digits: 4 for the machine, 6 for the process and 2 for the
 * file.
 */
const UNFINISHED = /^\.(.+)\.([0-9a-f]{4})([0-9a-f]{6})[0-9a-f]{2}$/;

const machineMark = createHash("sha256").update(hostname()).digest("hex").slice(0, 4);
const processMark = process.pid.toString(16).padStart(6, "0").slice(-6);
let fileMark = randomBytes(1)[0] as number;

/**
 * The temporary files that this process is writing. The PID alone is not enough, because a restarted container reuses
 * it.
 */
const begun = new Set<string>();

/**
 * Returns a hidden temporary path next to `path`, whose name identifies the writing process. Call `endUnfinished` after
 * the file has been renamed or removed.
 */
export const beginUnfinished = (path: string): string => {
  fileMark = (fileMark + 1) % 256;
  const mark = machineMark + processMark + fileMark.toString(16).padStart(2, "0");
  const unfinished = join(dirname(path), `.${basename(path)}.${mark}`);
  begun.add(unfinished);
  return unfinished;
};

/** Records that this process has finished with a temporary path from `beginUnfinished`. */
export const endUnfinished = (unfinished: string): void => void begun.delete(unfinished);

/**
 * Lists the temporary files that killed processes have left behind in `directory`.
 *
 * @param name limits the result to temporary files for this target name
 * @internal
 */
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

/** Removes the temporary files for `path` that killed processes have left behind. */
export const removeLeftoversOf = async (path: string): Promise<void> => {
  for (const left of await leftoversIn(dirname(path), basename(path))) {
    // In a directory such as /tmp, another user could replace a folder with a link while root is deleting its content.
    const recursive = process.getuid?.() !== 0 || (await lstat(left).catch(() => undefined))?.uid === 0;
    await rm(left, { recursive, force: true }).catch(() => undefined);
  }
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

/** Reads the file system's current time by creating a file, because a network disk has its own clock. */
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
