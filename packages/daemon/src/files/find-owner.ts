import type { Stats } from "node:fs";
import { lstat, stat } from "node:fs/promises";
import { join } from "node:path";

export type Owner = Pick<Stats, "gid" | "uid">;

/** The files that identify the node's user. A node that uses PostgreSQL has only the last one. */
export const OWNED_FILES = ["LOCK", "CURRENT", "identity.pem"];

/**
 * Returns the user that the node in `directory` runs as, or `undefined` if only root owns anything there. The owner of
 * the database counts first, because the root of a mounted volume often belongs to root.
 *
 * @internal
 */
export const findOwner = async (directory: string): Promise<Owner | undefined> => {
  const candidates = [...OWNED_FILES.map((name) => lstat(join(directory, name))), stat(directory)];
  const found = await Promise.all(candidates.map((one) => one.catch(() => undefined)));
  return found.find((one) => one !== undefined && one.uid !== 0);
};
