import { chmod, mkdir, stat, unlink } from "node:fs/promises";
import { connect } from "node:net";
import { dirname } from "node:path";
import { CommandError, codeOf, EXIT_CODE } from "@concordat/system";

/**
 * Prepares `path` for listening by creating its directory with mode 0700 and removing a stale socket.
 *
 * @throws CommandError if a daemon is listening there, if `path` is not a socket, or if other users could replace it
 */
export const freeAdminSocket = async (path: string): Promise<void> => {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  if (!(await checkAdminSocket(path))) return;
  if (await answers(path)) {
    throw new CommandError(`A daemon is already listening on ${path}.`, {
      code: "daemon_already_running",
      remedy: "Stop it first, or give this node its own db_path and adminbindpath.",
    });
  }
  await unlink(path).catch(missingOnly);
};

/**
 * Returns whether a socket exists at `path`, without changing anything. Throws a `CommandError` if a socket cannot be
 * created there.
 */
export const checkAdminSocket = async (path: string): Promise<boolean> => {
  if ((await stat(dirname(path)).catch(missingOnly)) === undefined) return false;
  await refuseOpenDirectory(dirname(path));
  const found = await stat(path).catch(missingOnly);
  if (found === undefined || found.isSocket()) return found !== undefined;
  throw new CommandError(`${path} exists but is not a socket.`, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "admin_socket_path",
    remedy: "Set adminbindpath to a different path.",
  });
};

/** Restricts the socket to its owner. Linux checks these permissions when a client connects. */
export const guardAdminSocket = (path: string): Promise<void> => chmod(path, 0o600);

/**
 * Returns whether other users can access the socket's directory. This matters because some systems ignore the
 * permissions of the socket itself.
 */
export const isAdminDirectoryOpen = async (path: string): Promise<boolean> =>
  ((await stat(dirname(path))).mode & 0o077) !== 0;

/**
 * Rejects a directory in which other users could replace the socket with their own and intercept commands. A sticky
 * directory such as /tmp is safe, because only the owner can remove the socket.
 */
const refuseOpenDirectory = async (directory: string): Promise<void> => {
  const { mode } = await stat(directory);
  if ((mode & 0o002) === 0 || (mode & 0o1000) !== 0) return;
  throw new CommandError(
    `Any user can replace the admin socket, because ${directory} has permissions ${octal(mode)}.`,
    {
      exitCode: EXIT_CODE.denied,
      code: "admin_directory_writable",
      remedy: `Run: chmod o-w ${directory}`,
    },
  );
};

const octal = (mode: number): string => (mode & 0o777).toString(8).padStart(4, "0");

const answers = (path: string): Promise<boolean> =>
  new Promise((resolve, reject) => {
    const socket = connect(path);
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", (error) => {
      const code = codeOf(error);
      if (code === "ECONNREFUSED" || code === "ENOENT") resolve(false);
      else reject(error);
    });
  });

const missingOnly = (error: unknown): undefined => {
  if (codeOf(error) === "ENOENT") return undefined;
  throw error;
};
