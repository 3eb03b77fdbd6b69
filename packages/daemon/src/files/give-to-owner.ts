import { lchown, readdir, stat } from "node:fs/promises";
import { join } from "node:path";

/**
 * When running as root, changes the ownership of everything in `directory` to the directory's owner, because the node
 * runs as that user and has to open the files. Does nothing when running as any other user.
 */
export const giveToOwner = async (directory: string): Promise<void> => {
  if (process.getuid?.() !== 0) return;
  const owner = await stat(directory).catch(() => undefined);
  if (owner === undefined || owner.uid === 0) return;
  for (const name of await readdir(directory, { recursive: true }).catch(() => []))
    await lchown(join(directory, name), owner.uid, owner.gid).catch(() => undefined);
};
