import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { systemAbilities } from "@concordat/storage/operating-system";

/**
 * Returns an address for the Unix socket at `path`, and a function to call once the socket is bound or connected. A path
 * that is too long for the operating system is reached through a temporary link to its directory.
 */
export const socketAddress = (path: string): readonly [address: string, release: () => void] => {
  if (Buffer.byteLength(path) <= systemAbilities().socketPathBytesMax) return [path, () => undefined];
  const folder = mkdtempSync(join(tmpdir(), "concordat-"));
  symlinkSync(resolve(dirname(path)), join(folder, "link"));
  return [join(folder, "link", basename(path)), () => rmSync(folder, { recursive: true, force: true })];
};
