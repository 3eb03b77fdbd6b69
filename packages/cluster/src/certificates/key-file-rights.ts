import { chmod, stat } from "node:fs/promises";
import { identityFilePath, successorFilePath } from "@concordat/identity";
import { effectiveMode } from "@concordat/storage/operating-system";
import type { Logger } from "../log/logger.js";

/**
 * Removes group permissions from the private key files. Kubernetes grants them every time it mounts a volume with
 * `fsGroup`, so a node that rejected such files could never start. If the file system ignores the change, the node
 * starts anyway. A world-accessible file is left unchanged, and `loadIdentity` rejects it.
 */
export const closeKeyFiles = async (directory: string, logger: Logger): Promise<void> => {
  for (const path of [identityFilePath(directory), successorFilePath(directory)]) {
    if (!(await isOpenToGroupAlone(path))) continue;
    // Check the result, because some file systems accept the change without applying it.
    await chmod(path, 0o600).catch(() => undefined);
    const isStillOpen = await isOpenToGroupAlone(path);
    logger.warn(
      { event: "key_file_open", path, closed: !isStillOpen },
      isStillOpen
        ? "the private key is accessible to the file's group and its permissions cannot be changed; make sure that no other user is in that group"
        : "removed group access to the private key; renew the certificate unless a Kubernetes fsGroup granted that access",
    );
  }
};

const isOpenToGroupAlone = async (path: string): Promise<boolean> => {
  const mode = await stat(path).then(
    (found) => effectiveMode(found.mode),
    () => 0,
  );
  return (mode & 0o070) !== 0 && (mode & 0o007) === 0;
};
