import { constants } from "node:fs";
import { access, cp, mkdir, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CommandError, codeOf, systemReason } from "@concordat/system";
import { beginUnfinished, endUnfinished, removeLeftoversOf } from "@concordat/system/files";

/** Returns whether the path is on a read-only file system, such as a snapshot of a failed machine's disk. */
export const isReadOnly = (path: string): Promise<boolean> =>
  access(path, constants.W_OK).then(
    () => false,
    (error) => codeOf(error) === "EROFS",
  );

/**
 * Copies the database, without the node's key, to a temporary directory. Opening a database writes to it, so a database
 * on a read-only disk has to be read from a copy.
 */
export const copyOfDatabase = async (
  dbPath: string,
): Promise<{ readonly path: string; readonly remove: () => Promise<void> }> => {
  const place = join(tmpdir(), "concordat-copy");
  await removeLeftoversOf(place);
  const path = beginUnfinished(place);
  await mkdir(path, { mode: 0o700 });
  const remove = async (): Promise<void> => {
    await rm(path, { recursive: true, force: true });
    endUnfinished(path);
  };
  try {
    const names = (await readdir(dbPath)).filter(
      (name) => /^(db-|CURRENT)/.test(name) && !/\.damaged-|-lock$/.test(name),
    );
    const how = { recursive: true, mode: constants.COPYFILE_FICLONE };
    for (const name of names) await cp(join(dbPath, name), join(path, name), how);
    return { path, remove };
  } catch (cause) {
    await remove();
    throw new CommandError(
      `${dbPath} has to be read from a copy, but copying it to ${path} failed: ${systemReason(cause)}.`,
      {
        remedy: "Set TMPDIR to a directory with enough free space for the database.",
        cause,
      },
    );
  }
};
