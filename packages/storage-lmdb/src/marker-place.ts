import { statfsSync } from "node:fs";
import { tmpdir, uptime } from "node:os";
import { join } from "node:path";
import process from "node:process";

/** Where the current user's boot markers are kept. */
export interface MarkerPlace {
  /** A directory that does not have to exist yet. */
  readonly directory: string;
  /**
   * When the machine booted, in seconds since the Unix epoch. It is 0 if the directory is in memory, because its files
   * then disappear at a reboot anyway.
   */
  readonly bootSeconds: number;
  /** The user who must own the directory. It is `undefined` on Windows, where each user has a temporary directory. */
  readonly userId: number | undefined;
}

const SHARED_MEMORY = "/dev/shm";
const TMPFS_MAGIC = 0x01021994;

/**
 * Returns the place for boot markers on this system, or `undefined` if there is no safe one.
 *
 * macOS and Windows have no file system in memory, so they use the user's temporary directory. A snapshot of the system
 * disk contains that directory, but restoring the snapshot requires a reboot, which invalidates the markers. Linux does
 * not fall back to the temporary directory, because a container's files can be restored without a reboot.
 */
export const systemMarkerPlace = (): MarkerPlace | undefined => {
  const { platform } = process;
  const userId = process.geteuid?.();
  const name = `concordat-${userId ?? "markers"}`;
  if (platform === "darwin" || platform === "win32")
    return { directory: join(tmpdir(), name), bootSeconds: Math.round(Date.now() / 1_000 - uptime()), userId };
  const isInMemory = platform === "linux" && statfsSync(SHARED_MEMORY).type === TMPFS_MAGIC;
  return isInMemory ? { directory: join(SHARED_MEMORY, name), bootSeconds: 0, userId } : undefined;
};
