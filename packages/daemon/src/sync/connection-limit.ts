import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";

/** `createSync` serves no more requests than this at once. */
const CONNECTIONS_MAX = 10_000;
/** This bounds the memory that strangers can occupy with handshakes, headers and downloads. */
const ANONYMOUS_MAX = 2_000;
/** A user's further connections count as anonymous, so that one token cannot occupy the listener. */
const PER_USER_MAX = 100;
/** The remaining places are kept for new connections, which have not had a chance to send a token. */
const TRUSTED_SHARE = 0.9;
/** A token protects its connection for as long as the longest upload or download. */
const TRUST_MS = 600_000;
/** One descriptor is for the connection that exceeds the limit, and one is for reading the page. */
const RESERVED_DESCRIPTORS = 2;
/** Only Linux has /proc. On macOS, Node.js raises its limit to at least this number. */
const ASSUMED_DESCRIPTORS = 10_240;

/** Limits the connections of a listener by closing the oldest connection that has not sent a valid token. */
export class ConnectionLimit {
  /** The keys are addresses, because with TLS a request does not expose the socket that was accepted. */
  readonly #anonymous = new Map<string, Socket>();
  /** The connection whose last valid token is the oldest comes first. */
  readonly #trusted = new Map<string, { readonly socket: Socket; readonly user: string; readonly atMs: number }>();
  readonly #countByUser = new Map<string, number>();

  constructor(
    private readonly max: number,
    private readonly onEviction: () => void,
    private readonly nowMs = (): number => performance.now(),
  ) {}

  get count(): number {
    return this.#anonymous.size + this.#trusted.size;
  }

  add(socket: Socket): void {
    for (const [key, { atMs }] of this.#trusted) {
      if (this.nowMs() - atMs < TRUST_MS) break;
      this.#distrust(key);
    }
    const key = addressesOf(socket);
    this.#distrust(key);
    this.#anonymous.get(key)?.destroy();
    this.#anonymous.set(key, socket);
    socket.once("close", () => {
      if (this.#trusted.get(key)?.socket === socket) this.#distrust(key);
      if (this.#anonymous.get(key) === socket) this.#anonymous.delete(key);
    });
    for (const [oldestKey, oldest] of this.#anonymous) {
      if (this.count <= this.max && this.#anonymous.size <= ANONYMOUS_MAX) return;
      this.#anonymous.delete(oldestKey);
      oldest.destroy();
      this.onEviction();
    }
  }

  /** Records that a connection has sent a valid token. */
  trust(ofRequest: Socket, user: string): void {
    const key = addressesOf(ofRequest);
    this.#distrust(key);
    const [socket, count = 0] = [this.#anonymous.get(key), this.#countByUser.get(user)];
    if (socket === undefined || count >= PER_USER_MAX || this.#trusted.size >= TRUSTED_SHARE * this.max) return;
    this.#anonymous.delete(key);
    this.#trusted.set(key, { socket, user, atMs: this.nowMs() });
    this.#countByUser.set(user, count + 1);
  }

  closeAnonymous(): void {
    for (const socket of this.#anonymous.values()) socket.destroy();
  }

  #distrust(key: string): void {
    const trusted = this.#trusted.get(key);
    if (trusted === undefined) return;
    this.#trusted.delete(key);
    this.#anonymous.set(key, trusted.socket);
    const left = (this.#countByUser.get(trusted.user) ?? 0) - 1;
    if (left > 0) this.#countByUser.set(trusted.user, left);
    else this.#countByUser.delete(trusted.user);
  }
}

/** Returns the limit that leaves half of the process's file descriptors to the database, replication and commands. */
export const readConnectionsMax = async (): Promise<number> => {
  const limits = await readFile("/proc/self/limits", "utf8").catch(() => "");
  const descriptors = Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? ASSUMED_DESCRIPTORS);
  return Math.min(CONNECTIONS_MAX, Math.floor(descriptors / 2) - RESERVED_DESCRIPTORS);
};

const addressesOf = ({ localAddress, remoteAddress, remotePort }: Socket): string =>
  `${remoteAddress} ${remotePort} ${localAddress}`;
