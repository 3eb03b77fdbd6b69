import { connect, type Socket } from "node:net";
import { systemAbilities } from "@concordat/storage/operating-system";
import { codeOf } from "../errors/describe-failure.js";
import { connectToPipe, readPipeFile } from "./admin-pipe.js";
import { socketAddress } from "./socket-address.js";

/**
 * Connects to the admin socket at `path`. On Windows, `path` is a file that names a pipe. This function throws if that
 * file cannot be read, with the error code that a Unix socket would have caused.
 *
 * @internal
 */
export const connectToAdminSocket = (path: string): Socket => {
  if (systemAbilities().hasUnixSockets) {
    const [address, release] = socketAddress(path);
    return connect(address).once("connect", release).once("close", release);
  }
  const pipe = readPipeFile(path);
  if (pipe !== undefined) return connectToPipe(pipe);
  throw Object.assign(new Error(`${path} does not name a pipe.`), { code: "ECONNREFUSED" });
};

/**
 * Returns whether a daemon is listening at `path`. Rejects if that cannot be determined, for example because permission
 * is denied.
 *
 * @internal
 */
export const isDaemonListening = (path: string): Promise<boolean> =>
  new Promise<boolean>((resolve, reject) => {
    const socket = connectToAdminSocket(path);
    socket.on("error", reject).once(systemAbilities().hasUnixSockets ? "connect" : "secureConnect", () => {
      socket.destroy();
      resolve(true);
    });
  }).catch((error: unknown) => {
    // A failed handshake means that another program has reused the pipe name of a killed daemon.
    if (/^(ECONNREFUSED|ENOENT|ECONNRESET|EPROTO|ERR_SSL_.*)$/.test(String(codeOf(error)))) return false;
    throw error;
  });
