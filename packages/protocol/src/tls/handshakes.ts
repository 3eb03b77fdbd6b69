import type { Socket } from "node:net";
import { ProtocolError } from "../protocol-error.js";
import { handshakeTimeout, hostPort } from "./socket-failure.js";

interface Handshake {
  readonly socket: Socket;
  readonly remoteAddress: string;
  readonly timer: NodeJS.Timeout;
  failure?: ProtocolError;
}

/**
 * Tracks accepted connections that are not authenticated yet. Each connection has a fixed deadline, which is not
 * extended when data arrives. Once there are more than `countMax` connections, a new connection evicts the oldest
 * connection from the address that has the most. This prevents idle connections from unknown clients from locking out a
 * partner.
 *
 * A timeout closes the TCP socket directly, because Node.js's own handshake timeout leaves that socket open. The TLS
 * socket is matched by its remote address and port. The address and port are stored here, because a closed socket no
 * longer reports them.
 */
export class Handshakes {
  /** The maximum number of pending handshakes. */
  countMax: number;
  readonly #timeoutMs: number;
  readonly #onFailure: (remoteAddress: string, error: ProtocolError) => void;
  readonly #byPeer = new Map<string, Handshake>();

  /** @param onFailure Called once for each failed handshake, when its socket is closed. */
  constructor(timeoutMs: number, countMax: number, onFailure: (remoteAddress: string, error: ProtocolError) => void) {
    this.#timeoutMs = timeoutMs;
    this.countMax = countMax;
    this.#onFailure = onFailure;
  }

  begin(socket: Socket): void {
    const peer = peerOf(socket);
    const remoteAddress = socket.remoteAddress ?? "";
    if (this.#byPeer.size >= this.countMax) this.#closeOldest();
    const timer = setTimeout(() => {
      this.#setFailure(peer, handshakeTimeout(peer, this.#timeoutMs));
      // The peer may have finished its side of the handshake, and would take a clean close for a rejected certificate.
      socket.resetAndDestroy();
    }, this.#timeoutMs);
    this.#byPeer.set(peer, { socket, remoteAddress, timer });
    // Ignore errors on the TCP socket, because the TLS socket reports them too.
    socket.on("error", () => {});
    socket.once("close", () => this.#onClose(peer, socket, remoteAddress));
  }

  /** Stops tracking a completed handshake, whether or not the peer is accepted, and returns its TCP socket. */
  finish(socket: Socket): Socket | undefined {
    const peer = peerOf(socket);
    const handshake = this.#byPeer.get(peer);
    clearTimeout(handshake?.timer);
    this.#byPeer.delete(peer);
    return handshake?.socket;
  }

  /** Sets the error to report once `socket` has closed. */
  fail(socket: Socket, failure: ProtocolError): void {
    this.#setFailure(peerOf(socket), failure);
  }

  /** Closes all pending connections without calling `onFailure`. */
  abandon(): void {
    for (const { socket, timer } of this.#byPeer.values()) {
      clearTimeout(timer);
      socket.resetAndDestroy();
    }
    this.#byPeer.clear();
  }

  /** Closes the oldest connection from the address that has the most pending handshakes. */
  #closeOldest(): void {
    const counts = new Map<string, number>();
    for (const { remoteAddress } of this.#byPeer.values())
      counts.set(remoteAddress, (counts.get(remoteAddress) ?? 0) + 1);
    const most = Math.max(...counts.values());
    for (const [peer, { socket, remoteAddress }] of this.#byPeer) {
      if (counts.get(remoteAddress) !== most) continue;
      this.#setFailure(peer, replacedByOthers(peer));
      this.#onClose(peer, socket, remoteAddress);
      socket.resetAndDestroy();
      return;
    }
  }

  #setFailure(peer: string, failure: ProtocolError): void {
    const handshake = this.#byPeer.get(peer);
    if (handshake !== undefined) handshake.failure ??= failure;
  }

  #onClose(peer: string, socket: Socket, remoteAddress: string): void {
    const handshake = this.#byPeer.get(peer);
    if (handshake?.socket !== socket) return;
    clearTimeout(handshake.timer);
    this.#byPeer.delete(peer);
    this.#onFailure(remoteAddress, handshake.failure ?? endedBeforeHandshake(peer));
  }
}

const peerOf = (socket: Socket): string => hostPort(socket.remoteAddress ?? "", socket.remotePort);

const replacedByOthers = (peer: string): ProtocolError =>
  new ProtocolError(
    "too_many_connections",
    `The connection from ${peer} was dropped during the TLS handshake, because too many handshakes are pending.`,
    { blame: "peer", retryable: true },
  );

const endedBeforeHandshake = (peer: string): ProtocolError =>
  new ProtocolError(
    "connection_lost",
    `${peer} closed the connection before the TLS handshake completed. If it is a partner, check its log for the reason.`,
    {
      blame: "network",
    },
  );
