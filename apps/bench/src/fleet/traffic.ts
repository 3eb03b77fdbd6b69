import { subscribe } from "node:diagnostics_channel";
import type { Server, Socket } from "node:net";

/** Bytes on the wire, including TLS and excluding the headers of TCP and IP. */
export interface Bytes {
  readonly sent: number;
  readonly received: number;
}

export interface TrafficSample {
  /** The number of connections that this process has accepted. */
  readonly accepted: number;
  /** The number of those connections whose TLS handshake has not completed. */
  readonly refused: number;
  /** The connections that have closed, and their bytes in both directions. */
  readonly closed: { readonly count: number; readonly bytes: number };
  /** The bytes of each open connection, by its number. */
  readonly open: ReadonlyMap<number, Bytes>;
}

/** Starts to count the connections that this process accepts. The returned function takes a sample. */
export const watchTraffic = (): (() => TrafficSample) => {
  const sockets = new Map<number, Socket>();
  const closed = { count: 0, bytes: 0 };
  const servers = new Set<Server>();
  let [accepted, secured] = [0, 0];
  const onSecure = (): void => {
    secured += 1;
  };
  subscribe("net.server.socket", (message) => {
    const { socket } = message as { readonly socket: Socket & { readonly server: Server } };
    if (!servers.has(socket.server)) servers.add(socket.server.on("secureConnection", onSecure));
    accepted += 1;
    const number = accepted;
    sockets.set(number, socket);
    socket.once("close", () => {
      sockets.delete(number);
      closed.count += 1;
      closed.bytes += socket.bytesRead + socket.bytesWritten;
    });
  });
  const bytesOf = ({ bytesRead, bytesWritten }: Socket): Bytes => ({ sent: bytesWritten, received: bytesRead });
  return () => ({
    accepted,
    refused: accepted - secured,
    closed,
    open: new Map([...sockets].map(([number, socket]) => [number, bytesOf(socket)])),
  });
};

/** Returns the bytes between two samples on the connections that were open throughout, which excludes meetings. */
export const standingBytes = (before: TrafficSample, after: TrafficSample): Bytes => {
  let [sent, received] = [0, 0];
  for (const [number, first] of before.open) {
    const last = after.open.get(number) ?? first;
    sent += last.sent - first.sent;
    received += last.received - first.received;
  }
  return { sent, received };
};
