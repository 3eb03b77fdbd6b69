import { spawn } from "node:child_process";
import { once } from "node:events";
import type { FileHandle } from "node:fs/promises";
import { systemAbilities } from "@concordat/storage/operating-system";

/** The exit code of `flock` when another descriptor holds the lock. */
const TAKEN = 1;

/**
 * Locks an open file until `handle` is closed, without waiting. Returns `unsupported` if the system has no `flock`
 * command.
 *
 * Node.js cannot call flock(2), but a child process that inherits the descriptor can, because the lock belongs to the
 * open file. Unlike LMDB's fcntl(2) lock, this lock is not released when this process closes another descriptor for the
 * file, and it works between containers. The kernel releases it when the holder exits, even after `kill -9`.
 */
export const lockFile = async (handle: FileHandle): Promise<"locked" | "taken" | "unsupported"> => {
  if (!systemAbilities().inheritsFileLocks) return "unsupported";
  const command = spawn("flock", ["-n", "3"], { stdio: ["ignore", "ignore", "ignore", handle.fd] });
  let code: number | null;
  try {
    [code] = (await once(command, "exit")) as [number | null];
  } catch {
    return "unsupported";
  }
  if (code === 0) return "locked";
  if (code === TAKEN) return "taken";
  // The command was killed by a signal, probably one sent to the whole process group.
  if (code === null) throw new Error("The flock command was interrupted.");
  return "unsupported";
};
