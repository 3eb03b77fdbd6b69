import { link, open, stat, unlink } from "node:fs/promises";
import { dirname } from "node:path";
import { renameFile, syncDirectory, syncFile } from "@concordat/storage/durable-files";
import { CommandError } from "../errors/command-error.js";
import { codeOf } from "../errors/describe-failure.js";
import { systemReason } from "../errors/system-reason.js";
import { beginUnfinished, endUnfinished, removeLeftoversOf } from "./unfinished-file.js";

export interface WholeFileOptions {
  /** Whether to replace an existing file. */
  readonly force: boolean;
  /** The file's permissions. Defaults to 0600. */
  readonly mode?: number;
  /** Verifies the temporary file before it is renamed. If this throws, nothing is left behind. */
  readonly check?: (path: string) => Promise<unknown>;
  /**
   * Replaces the steps that some file systems do not support.
   *
   * @internal
   */
  readonly share?: {
    /** Receives the error of a `chown` or `chmod`. The write continues unless this function throws. */
    readonly onPermissionsError: (error: unknown) => void;
    readonly syncDirectory: (directory: string) => Promise<void>;
  };
}

/**
 * Writes a file atomically by writing a temporary file next to it, syncing it, and renaming it. If `write` throws,
 * nothing is left behind. Temporary files from killed processes are removed first.
 *
 * @throws CommandError with the code `file_exists` if the file exists and `force` is false
 */
export const writeWholeFile = async <T>(
  file: string,
  { force, mode, check, share }: WholeFileOptions,
  write: (append: (bytes: Uint8Array) => Promise<void>) => Promise<T>,
): Promise<T> => {
  const found = await stat(file).catch(() => undefined);
  if (found?.isDirectory()) throw isDirectory(file);
  if (found && !force) throw exists(file);
  await removeLeftoversOf(file);
  const unfinished = beginUnfinished(file);
  const handle = await open(unfinished, "wx", 0o600).catch((cause: unknown) => {
    endUnfinished(unfinished);
    throw cannotWrite(file, cause);
  });
  try {
    // Keep the owner, because root may be replacing a file that the node reads as another user.
    if (found && process.getuid?.() === 0) await handle.chown(found.uid, found.gid).catch(share?.onPermissionsError);
    if (mode !== undefined) await handle.chmod(mode).catch(share?.onPermissionsError);
    const result = await write(async (bytes) => {
      await handle.writeFile(bytes).catch((cause: unknown) => {
        throw cannotWrite(file, cause);
      });
    });
    await syncFile(handle);
    await handle.close();
    await check?.(unfinished);
    if (force) await renameFile(unfinished, file);
    else await renameToNew(unfinished, file);
    await (share?.syncDirectory ?? syncDirectory)(dirname(file));
    return result;
  } catch (error) {
    await handle.close().catch(() => undefined);
    await unlink(unfinished).catch(() => undefined);
    throw error;
  } finally {
    endUnfinished(unfinished);
  }
};

/**
 * Moves a file using a hard link, because a rename would overwrite a file that another process created in the meantime.
 */
const renameToNew = async (from: string, to: string): Promise<void> => {
  try {
    await link(from, to);
  } catch (error) {
    if (codeOf(error) === "EEXIST") throw exists(to);
    // The file system does not support hard links.
    return renameFile(from, to);
  }
  await unlink(from);
};

const exists = (file: string): CommandError =>
  new CommandError(`${file} already exists and was not changed.`, {
    code: "file_exists",
    remedy: "Choose another name, or pass --force to overwrite it.",
  });

const isDirectory = (file: string): CommandError =>
  new CommandError(`Cannot write ${file}: it is a directory.`, {
    code: "unwritable",
    remedy: "Specify a file name instead.",
  });

const cannotWrite = (file: string, cause: unknown): CommandError =>
  new CommandError(`Cannot write ${file}: ${systemReason(cause)}.`, { code: "unwritable", cause });
