import { subscribe } from "node:diagnostics_channel";
import type { Server, Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { MEETING_PROTOCOL } from "@concordat/protocol/tls";

/** Bytes on the wire, including TLS overhead and excluding TCP and IP headers. */
export interface Bytes {
  readonly sent: number;
  readonly received: number;
}

export interface TrafficSample {
  /** The number of connections that this process has accepted. */
  readonly accepted: number;
  /** The number of accepted connections that have closed without completing their TLS handshake. */
  readonly refused: number;
  /** The bytes sent and received on all closed connections. */
  readonly closedBytes: number;
  /** The number of completed membership exchanges, and the bytes that they sent and received. */
  readonly meetings: { readonly count: number; readonly bytes: number };
  /** The bytes transferred on each open connection, keyed by connection number. */
  readonly open: ReadonlyMap<number, Bytes>;
}

/** Starts counting the connections that this process accepts. The returned function takes a sample. */
export const watchTraffic = (): (() => TrafficSample) => {
  const sockets = new Map<number, Socket>();
  const meetings = { count: 0, bytes: 0 };
  const servers = new Set<Server>();
  /** The protocol of each open connection that has completed its handshake, by the peer's port. */
  const protocols = new Map<number | undefined, TLSSocket["alpnProtocol"]>();
  let [accepted, refused, closedBytes] = [0, 0, 0];
  const onSecure = ({ alpnProtocol, remotePort }: TLSSocket): void => void protocols.set(remotePort, alpnProtocol);
  subscribe("net.server.socket", (message) => {
    const { socket } = message as { readonly socket: Socket & { readonly server: Server } };
    if (!servers.has(socket.server)) servers.add(socket.server.on("secureConnection", onSecure));
    accepted += 1;
    const [number, port] = [accepted, socket.remotePort];
    sockets.set(number, socket);
    socket.once("close", () => {
      sockets.delete(number);
      const bytes = socket.bytesRead + socket.bytesWritten;
      closedBytes += bytes;
      if (!protocols.has(port)) refused += 1;
      if (protocols.get(port) === MEETING_PROTOCOL) {
        meetings.count += 1;
        meetings.bytes += bytes;
      }
      protocols.delete(port);
    });
  });
  const bytesOf = ({ bytesRead, bytesWritten }: Socket): Bytes => ({ sent: bytesWritten, received: bytesRead });
  return () => ({
    accepted,
    refused,
    closedBytes,
    meetings,
    open: new Map([...sockets].map(([number, socket]) => [number, bytesOf(socket)])),
  });
};

/**
 * Returns the bytes transferred between two samples on connections that stayed open the whole time. This excludes the
 * short-lived connections for membership exchanges.
 */
export const standingBytes = (before: TrafficSample, after: TrafficSample): Bytes => {
  let [sent, received] = [0, 0];
  for (const [number, first] of before.open) {
    const last = after.open.get(number) ?? first;
    sent += last.sent - first.sent;
    received += last.received - first.received;
  }
  return { sent, received };
};
