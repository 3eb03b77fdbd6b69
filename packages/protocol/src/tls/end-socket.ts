import type { TLSSocket } from "node:tls";

/** How long to wait for the peer to close its side after this side has closed. */
const LINGER_MS = 1_000;

/**
 * Closes a connection after delivering the written data. Input is discarded until the peer closes too, because closing
 * a socket with unread input resets the connection, and the peer would lose data that it has not read yet.
 *
 * @param deliverTimeoutMs The socket is destroyed if the written data has not been sent within this time.
 * @returns A promise that resolves once the socket is closed, and never rejects.
 */
export const endSocket = (socket: TLSSocket, deliverTimeoutMs: number = LINGER_MS): Promise<void> =>
  new Promise((resolve) => {
    if (socket.closed) return resolve();
    const destroy = () => socket.destroy();
    let timer = setTimeout(destroy, deliverTimeoutMs);
    socket.once("finish", () => {
      clearTimeout(timer);
      timer = setTimeout(destroy, LINGER_MS);
    });
    socket.once("close", () => {
      clearTimeout(timer);
      resolve();
    });
    socket.on("error", destroy);
    socket.end();
    socket.resume();
  });
