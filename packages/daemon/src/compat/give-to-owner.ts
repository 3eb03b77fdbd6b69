import { lchown, lstat, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { findOwner, type Owner } from "../files/find-owner.js";

/** Some file systems round the time of a change down. */
const TIME_TOLERANCE_MS = 1_000;

/**
 * Gives root's files in `directory` to the node's user, who has to open them. Does nothing unless this process runs as
 * root.
 *
 * @param known the result of `findOwner` from before the command, which may have replaced the user's files.
 * @deprecated Write the files as the node's user instead. This function is unsafe while that user can run a process,
 * because the process can replace a folder with a link during the call. Concordat itself never calls it.
 */
export const giveToOwner = async (directory: string, known?: Owner): Promise<void> => {
  if (process.getuid?.() !== 0) return;
  const owner = known ?? (await findOwner(directory));
  if (owner === undefined) return;
  // The root of a volume may have other files of root, so only the files of this command are given away there.
  const isOwnDirectory = (await stat(directory).catch(() => undefined))?.uid === owner.uid;
  const sinceMs = isOwnDirectory ? 0 : performance.timeOrigin - TIME_TOLERANCE_MS;
  for await (const name of namesBelow(directory)) {
    const path = join(directory, name);
    const { ctimeMs = 0, uid } = (await lstat(path).catch(() => undefined)) ?? {};
    if (uid !== 0 || ctimeMs < sinceMs || name.startsWith("lost+found")) continue;
    await lchown(path, owner.uid, owner.gid).catch(() => undefined);
  }
};

/** Lists a tree without following symbolic links, which a recursive `readdir` would follow. */
async function* namesBelow(directory: string, folder = ""): AsyncGenerator<string> {
  for (const entry of await readdir(join(directory, folder), { withFileTypes: true }).catch(() => [])) {
    const name = join(folder, entry.name);
    if (entry.isDirectory()) yield* namesBelow(directory, name);
    yield name;
  }
}
