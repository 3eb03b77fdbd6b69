import { chmod, stat } from "node:fs/promises";
import { identityFilePath, successorFilePath } from "@concordat/identity";
import type { Logger } from "../log/logger.js";

/**
 * Removes the group's rights to the private keys. Kubernetes grants them on each mount of a volume with `fsGroup`, so
 * refusing to start would stop the node forever. If the file system keeps them, the node starts anyway. A file that all
 * users may access stays as it is, and `loadIdentity` refuses it.
 */
export const closeKeyFiles = async (directory: string, logger: Logger): Promise<void> => {
  for (const path of [identityFilePath(directory), successorFilePath(directory)]) {
    if (!(await isOpenToGroupAlone(path))) continue;
    // Check the result, because some file systems accept the change without making it.
    await chmod(path, 0o600).catch(() => undefined);
    const isStillOpen = await isOpenToGroupAlone(path);
    logger.warn(
      { event: "key_file_open", path, closed: !isStillOpen },
      isStillOpen
        ? "the group of this file may use the node's private key, and the file system keeps it so: see that nobody else is in the group"
        : "the group of this file could use the node's private key, and no longer can: where that was not a volume's fsGroup, make a new identity",
    );
  }
};

const isOpenToGroupAlone = async (path: string): Promise<boolean> => {
  const mode = await stat(path).then(
    (found) => found.mode,
    () => 0,
  );
  return (mode & 0o070) !== 0 && (mode & 0o007) === 0;
};
