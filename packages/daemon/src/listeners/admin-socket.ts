import type { Stats } from "node:fs";
import { chmod, stat, unlink } from "node:fs/promises";
import { dirname } from "node:path";
import { type HttpServer, listenHttp } from "@concordat/http-api/server";
import { ensureDirectory } from "@concordat/storage/durable-files";
import { effectiveMode, shellWord, systemAbilities } from "@concordat/storage/operating-system";
import { CommandError, codeOf, EXIT_CODE } from "@concordat/system";
import {
  isDaemonListening,
  newAdminPipe,
  pipeServerOptions,
  readPipeFile,
  writePipeFile,
} from "@concordat/system/sockets";
import { findOwner } from "../files/find-owner.js";

/**
 * Prepares `path` for listening by creating its directory with mode 0700 and removing a stale socket.
 *
 * @throws CommandError if a daemon is listening there, if `path` is not a socket, or if other users could replace it
 */
export const freeAdminSocket = async (path: string): Promise<void> => {
  await ensureDirectory(dirname(path));
  if (!(await checkAdminSocket(path))) return;
  if (await isDaemonListening(path)) {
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
  if (found === undefined || isAdminSocket(path, found)) return found !== undefined;
  throw new CommandError(`${path} exists but is not a socket.`, {
    exitCode: EXIT_CODE.badConfiguration,
    code: "admin_socket_path",
    remedy: "Set adminbindpath to a different path.",
  });
};

const isAdminSocket = (path: string, found: Stats): boolean =>
  systemAbilities().hasUnixSockets ? found.isSocket() : found.isFile() && readPipeFile(path) !== undefined;

/**
 * Serves `fetch` on the admin socket, which only its owner can use. On Windows, the socket is a named pipe, and `path`
 * is a private file that contains the pipe's name and key.
 */
export const listenOnAdminSocket = async (
  fetch: Parameters<typeof listenHttp>[0],
  path: string,
  hosting: Parameters<typeof listenHttp>[3] = { ownsProcess: true },
): Promise<HttpServer> => {
  const pipe = systemAbilities().hasUnixSockets ? undefined : newAdminPipe();
  const address = pipe ? { path: pipe.name, tls: pipeServerOptions(pipe) } : { path };
  const server = await listenHttp(fetch, address, "adminbindpath", hosting);
  try {
    await (pipe ? writePipeFile(path, pipe) : chmod(path, 0o600));
  } catch (error) {
    await server.close();
    throw error;
  }
  if (pipe === undefined) return server;
  return {
    ...server,
    drain: async (timeoutMs) => {
      // Remove the file now, just as a Unix socket's file is removed when its server stops listening.
      await unlink(path).catch(() => undefined);
      await server.drain(timeoutMs);
    },
  };
};

/**
 * Returns whether other users can access the socket's directory. This matters because some systems ignore the
 * permissions of the socket itself.
 */
export const isAdminDirectoryOpen = async (path: string): Promise<boolean> =>
  (effectiveMode((await stat(dirname(path))).mode) & 0o077) !== 0;

/**
 * Rejects a directory in which other users could replace the socket with their own and intercept commands. A sticky
 * directory such as /tmp is safe, because only the owner can remove the socket.
 */
const refuseOpenDirectory = async (directory: string): Promise<void> => {
  const { mode, uid } = await stat(directory);
  if ((effectiveMode(mode) & 0o002) === 0 || (mode & 0o1000) !== 0) return;
  const isOwnDirectory = uid === ((await findOwner(directory))?.uid ?? process.getuid?.() ?? uid);
  throw new CommandError(
    `Any user can replace the admin socket, because ${directory} has permissions ${octal(mode)}.`,
    {
      exitCode: EXIT_CODE.denied,
      code: "admin_directory_writable",
      // Without the permission, a node that does not own the directory could no longer write to it.
      remedy: `Run: chmod ${isOwnDirectory ? "o-w" : "+t"} ${shellWord(directory)}`,
    },
  );
};

const octal = (mode: number): string => (mode & 0o777).toString(8).padStart(4, "0");

const missingOnly = (error: unknown): undefined => {
  if (codeOf(error) === "ENOENT") return undefined;
  throw error;
};
