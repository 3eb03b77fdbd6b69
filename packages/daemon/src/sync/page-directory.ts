import { realpath, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join, relative, sep } from "node:path";
import type { Config } from "@concordat/config";
import { CommandError, EXIT_CODE, systemReason } from "@concordat/system";

/**
 * Returns the real path of the directory `page`.
 *
 * @throws CommandError if the directory is missing, or if serving it would publish the node's data or secrets.
 */
export const resolvePage = async (
  page: string,
  { api, backup, dbPath, retention = [], sync }: Config,
): Promise<string> => {
  const root = await realpath(page).catch((cause: unknown) => {
    throw unusable(page, systemReason(cause), cause);
  });
  if (!(await stat(root)).isDirectory()) throw unusable(page, "it is not a directory");
  const secrets = [
    dbPath,
    sync?.tls?.keyFile,
    api.tls?.keyFile,
    backup?.directory,
    ...retention.map(({ archive }) => archive),
  ];
  for (const secret of secrets.filter((path) => path !== undefined))
    if (contains(page, secret) || contains(root, await futureRealPath(secret)))
      throw unusable(page, `it contains ${secret}`);
  if (contains(await futureRealPath(dbPath), root)) throw unusable(page, "it is inside db_path");
  return root;
};

export const contains = (directory: string, path: string): boolean => {
  const way = relative(directory, path);
  return !isAbsolute(way) && way.split(sep)[0] !== "..";
};

/** Resolves the symbolic links in a path that may not exist yet. */
const futureRealPath = (path: string): Promise<string> =>
  realpath(path).catch(async () =>
    dirname(path) === path ? path : join(await futureRealPath(dirname(path)), basename(path)),
  );

const unusable = (page: string, reason: string, cause?: unknown): CommandError =>
  new CommandError(`Cannot serve the page from ${page}: ${reason}.`, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "bad_configuration",
    remedy: "Set page in [sync] to a directory that holds only public files.",
    cause,
  });
