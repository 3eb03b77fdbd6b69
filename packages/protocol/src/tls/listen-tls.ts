import type { AddressInfo, Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { expectKnownOptions } from "@concordat/storage/internal";
import type { Channel } from "../channel/channel.js";
import type { ProtocolLimits } from "../limits.js";
import { ProtocolError } from "../protocol-error.js";
import { checkPeer, peerFacts } from "./check-peer.js";
import { endSocket } from "./end-socket.js";
import { Handshakes } from "./handshakes.js";
import { checkStranger, MEETING_FRAME_BYTES_MAX, type Meeting, TlsMeeting } from "./meeting.js";
import {
  noLongerPinned,
  partnerByKey,
  peerRefusal,
  probablePartner,
  type Refusal,
  versionMismatch,
} from "./peer-refusal.js";
import { type Pin, type PinSet, parsePins } from "./pin.js";
import { handshakeFailure, hostPort } from "./socket-failure.js";
import { TlsChannel } from "./tls-channel.js";
import {
  APPLICATION_PROTOCOL,
  MEETING_PROTOCOL,
  SUPPLY_PROTOCOL,
  secureContextOptions,
  type TlsIdentity,
  type WithAnyIdentity,
} from "./tls-identity.js";

/** Options for `listenTls`. */
export interface ListenTlsOptions {
  readonly host: string;
  /** The port to listen on, or 0 to select a free port. */
  readonly port: number;
  /**
   * Returns a `net.Server` that is already bound to the address, if there is one. The listener then adopts its socket.
   *
   * @internal
   */
  readonly takeBound?: (address: { readonly host: string; readonly port: number }) => object | undefined;
  readonly identity: TlsIdentity;
  /**
   * The DER certificates of each partner, keyed by origin. A partner normally has one certificate, or two during a
   * renewal. At most 8,192 certificates are allowed in total.
   */
  readonly partners: ReadonlyMap<string, readonly Uint8Array[]>;
  readonly limits: ProtocolLimits;
  readonly onChannel: (channel: Channel) => void;
  /**
   * Receives the connections that outbound-only partners open so that this node can pull from them. If this callback is
   * omitted, such connections are refused.
   */
  readonly onCall?: (channel: Channel) => void;
  /**
   * Receives connections from nodes whose certificates are not pinned. The caller must authenticate these nodes based
   * on the messages that they send. At most 32 such connections are open at a time, not counting connections from
   * partners. If this callback is omitted, such connections are refused during the handshake.
   */
  readonly onMeeting?: (meeting: Meeting) => void;
  /**
   * Called for each connection that was rejected or failed during the handshake. Any client can trigger this callback,
   * so rate-limit any logging.
   */
  readonly onRefusal: (refusal: TlsRefusal) => void;
  /** Returns the current time in milliseconds since the Unix epoch. Defaults to `Date.now`. */
  readonly nowMs?: () => number;
}

/** Describes an incoming connection that was rejected or failed during the handshake. */
export interface TlsRefusal {
  /** The peer's IP address. It is empty if the peer had already disconnected. */
  readonly remoteAddress: string;
  readonly error: ProtocolError;
  /**
   * The partner's origin, if the peer has proven that it has that partner's private key. It is absent for unknown
   * clients, regardless of the name that they claim.
   */
  readonly partner?: string;
  /** The SHA-256 fingerprint of the peer's certificate, if it presented one. */
  readonly fingerprintSha256?: string;
}

/** A running TLS listener for replication connections. */
export interface TlsListener {
  readonly address: { readonly host: string; readonly port: number };
  /**
   * Changes the identity or partners for new connections, and closes open connections whose certificate is no longer
   * pinned. For invalid options, it throws the same errors as `listenTls` and changes nothing.
   */
  update(options: { readonly identity?: TlsIdentity; readonly partners?: ListenTlsOptions["partners"] }): void;
  /** Stops accepting connections, closes every channel, and resolves once all sockets are closed. Never rejects. */
  close(): Promise<void>;
}

const OPTIONS = {
  host: true,
  port: true,
  takeBound: true,
  identity: true,
  partners: true,
  limits: true,
  onChannel: true,
  onCall: true,
  onMeeting: true,
  onRefusal: true,
  nowMs: true,
};

/**
 * Listens for TLS connections from partners, and passes each authenticated channel to `onChannel`.
 *
 * @throws The system error (`EADDRINUSE`, `EADDRNOTAVAIL` or `EACCES`) if it cannot listen, or an error from OpenSSL
 * for an invalid identity.
 * @throws TypeError if a pin is not a certificate or belongs to two partners.
 * @throws RangeError if there are too many pins.
 */
export const listenTls = async (options: WithAnyIdentity<ListenTlsOptions>): Promise<TlsListener & AsyncDisposable> => {
  expectKnownOptions(options, OPTIONS);
  const listener = new Listener(options);
  await listener.open();
  return listener;
};

/** Limits the connections from unpinned nodes, because each can hold one frame in memory. */
const MEETINGS_MAX = 32;

/**
 * When a cluster member admits several nodes at once, it opens a separate connection to this node to announce each new
 * node.
 */
const MEETINGS_PER_PARTNER_MAX = 32;

/** The maximum number of concurrent handshakes, in addition to the handshakes reserved for partners. */
const HANDSHAKES_MAX = 128;

/**
 * After this node restarts, each outbound-only partner opens three connections: one to pull, one to supply changes, and
 * one to exchange membership data.
 */
const HANDSHAKES_PER_PARTNER = 3;

/**
 * The length of the operating system's queue of pending connections. The operating system may apply a lower limit.
 * Node.js accepts one queued connection per event loop iteration, so a busy node has only a few handshakes in progress.
 * The remaining connections wait in the queue without a timeout.
 */
const BACKLOG = 4_096;

/** The ALPN name that identifies the purpose of an open connection. */
type Protocol = string | false | null;

class Listener implements TlsListener {
  readonly #options: WithAnyIdentity<ListenTlsOptions>;
  readonly #nowMs: () => number;
  readonly #server: Server;
  readonly #handshakes: Handshakes;
  readonly #channels = new Set<TlsChannel>();
  readonly #meetings = new Set<TlsMeeting>();
  /** The number of open connections for each protocol and partner. */
  readonly #counts = new Map<string, number>();
  readonly #refused = new Set<TLSSocket>();
  #pins: PinSet;
  /** The protocols that the last rejected client offered. Node.js reports the failure right after `ALPNCallback`. */
  #offered: readonly string[] = [];

  constructor(options: WithAnyIdentity<ListenTlsOptions>) {
    this.#options = options;
    this.#nowMs = options.nowMs ?? Date.now;
    this.#pins = parsePins(options.partners);
    this.#handshakes = new Handshakes(options.limits.handshakeTimeoutMs, HANDSHAKES_MAX, (remoteAddress, error) =>
      options.onRefusal({ remoteAddress, error }),
    );
    this.#server = createServer({
      ...secureContextOptions(options.identity),
      requestCert: true,
      // `checkPeer` verifies the certificate instead. Its doc comment explains why this is safe.
      rejectUnauthorized: false,
      ALPNCallback: ({ protocols }) => this.#chooseProtocol(protocols),
    });
    this.#limitConnections();
    this.#listen();
  }

  get address(): { readonly host: string; readonly port: number } {
    const { address, port } = this.#server.address() as AddressInfo;
    return { host: address, port };
  }

  open(): Promise<void> {
    const { host, port, takeBound } = this.#options;
    return new Promise((resolve, reject) => {
      this.#server.once("error", reject);
      this.#server.listen(takeBound?.({ host, port }) ?? { host, port }, BACKLOG, () => {
        this.#server.off("error", reject);
        this.#server.on("error", (error) => this.#onAcceptError(error));
        resolve();
      });
    });
  }

  update(options: Parameters<TlsListener["update"]>[0]): void {
    expectKnownOptions(options, { identity: true, partners: true });
    const pins = options.partners === undefined ? this.#pins : parsePins(options.partners, this.#pins);
    if (options.identity !== undefined) this.#server.setSecureContext(secureContextOptions(options.identity));
    this.#pins = pins;
    this.#limitConnections();
    for (const channel of this.#channels) {
      if (!this.#isPinned(channel.pin)) void channel.close(noLongerPinned(channel.pin));
    }
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#handshakes.abandon();
    for (const socket of this.#refused) socket.destroy();
    await Promise.all([...this.#channels, ...this.#meetings].map((channel) => channel.close()));
    await closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #listen(): void {
    const server = this.#server;
    server.on("connection", (socket: Socket) => this.#handshakes.begin(socket));
    server.on("secureConnection", (socket) => this.#onSecure(socket));
    server.on("tlsClientError", (error, socket) => this.#onHandshakeError(error, socket));
    server.on("drop", (dropped) => this.#refuse(dropped?.remoteAddress ?? "", tooManyConnections("this node")));
  }

  /**
   * Handles a completed handshake synchronously, so that no data is read or written before the certificate is checked.
   */
  #onSecure(socket: TLSSocket): void {
    const handshake = this.#handshakes.finish(socket);
    const remoteAddress = socket.remoteAddress ?? "";
    if (socket.alpnProtocol === MEETING_PROTOCOL) {
      this.#meet(socket, remoteAddress);
      return;
    }
    const verdict = checkPeer(peerFacts(socket), this.#pins, this.#nowMs());
    if (verdict.kind !== "trusted") {
      this.#rejectPeer(socket, remoteAddress, verdict);
      return;
    }
    const { pin } = verdict;
    if (this.#connectionsOf(pin.partner, socket.alpnProtocol) >= this.#options.limits.connectionsPerPartnerMax) {
      // Reset the connection, because a clean close before the first frame would signal a rejected certificate.
      socket.on("error", () => {});
      handshake?.resetAndDestroy();
      this.#refuse(remoteAddress, tooManyConnections(pin.partner), pin.partner);
      return;
    }
    const { limits, onCall, onChannel } = this.#options;
    if (socket.alpnProtocol === SUPPLY_PROTOCOL) onCall?.(this.#openChannel(socket, pin, limits, "reply"));
    else onChannel(this.#openChannel(socket, pin, limits, "request"));
  }

  #meet(socket: TLSSocket, remoteAddress: string): void {
    const verdict = checkStranger(peerFacts(socket), hostPort(remoteAddress, socket.remotePort), this.#nowMs());
    const isEarly = verdict.kind === "not-valid-now" && this.#nowMs() < verdict.pin.validFromMs;
    if (verdict.kind !== "trusted" && !isEarly) {
      this.#rejectPeer(socket, remoteAddress, verdict);
      return;
    }
    const { limits, onMeeting } = this.#options;
    const { pin } = verdict;
    const meeting = new TlsMeeting({ socket, pin, frameBytesMax: MEETING_FRAME_BYTES_MAX, limits, nowMs: this.#nowMs });
    // Each partner has its own connection limit, so that unknown clients and other partners cannot use up its slots.
    const partner = this.#pins.get(pin.fingerprint)?.partner;
    const countMax = partner === undefined ? MEETINGS_MAX : MEETINGS_PER_PARTNER_MAX;
    if (this.#connectionsOf(partner, MEETING_PROTOCOL) >= countMax) {
      const error = tooManyConnections(partner ?? "this node");
      void meeting.close(error);
      this.#refuse(remoteAddress, error, partner);
      return;
    }
    this.#count(socket, partner);
    this.#meetings.add(meeting);
    socket.once("close", () => this.#meetings.delete(meeting));
    onMeeting?.(meeting);
  }

  /** Opens a channel. `receives` is the type of frame that the partner sends on this connection. */
  #openChannel(socket: TLSSocket, pin: Pin, limits: ProtocolLimits, receives: "request" | "reply"): Channel {
    const frameBytesMax = limits[`${receives}FrameBytesMax`];
    const channel = new TlsChannel({ socket, pin, frameBytesMax, limits, nowMs: this.#nowMs });
    this.#channels.add(channel);
    this.#count(socket, pin.partner);
    socket.once("close", () => this.#channels.delete(channel));
    return channel;
  }

  #rejectPeer(socket: TLSSocket, remoteAddress: string, refusal: Refusal): void {
    const peer = hostPort(remoteAddress, socket.remotePort);
    this.#refused.add(socket);
    void endSocket(socket).then(() => this.#refused.delete(socket));
    const expected = refusal.kind === "not-pinned" ? probablePartner(refusal.certificate, this.#pins) : undefined;
    const partner = this.#provenPartner(refusal);
    const fingerprintSha256 = shownFingerprint(refusal);
    this.#options.onRefusal({
      remoteAddress,
      error: peerRefusal(refusal, peer, expected),
      ...(partner !== undefined && { partner }),
      ...(fingerprintSha256 !== undefined && { fingerprintSha256 }),
    });
  }

  #onHandshakeError(error: Error, socket: TLSSocket): void {
    const peer = hostPort(socket.remoteAddress ?? "", socket.remotePort);
    const failure = handshakeFailure(error, peer);
    const isOtherProtocol = failure.code === "version" && this.#offered.length > 0;
    this.#handshakes.fail(
      socket,
      isOtherProtocol ? versionMismatch(`${peer} offers ${this.#offered.map(printable).join(", ")}`, error) : failure,
    );
    this.#offered = [];
    socket.destroy();
  }

  #chooseProtocol(offered: readonly string[]): string | undefined {
    if (offered.includes(APPLICATION_PROTOCOL)) return APPLICATION_PROTOCOL;
    if (this.#options.onCall && offered.includes(SUPPLY_PROTOCOL)) return SUPPLY_PROTOCOL;
    if (this.#options.onMeeting && offered.includes(MEETING_PROTOCOL)) return MEETING_PROTOCOL;
    this.#offered = offered.slice(0, PROTOCOLS_SHOWN_MAX);
    return undefined;
  }

  #onAcceptError(error: Error): void {
    this.#refuse(
      "",
      new ProtocolError("connection_lost", `Cannot accept a connection: ${error.message}`, {
        blame: "us",
        retryable: true,
        cause: error,
      }),
    );
  }

  #refuse(remoteAddress: string, error: ProtocolError, partner?: string): void {
    this.#options.onRefusal(partner === undefined ? { remoteAddress, error } : { remoteAddress, error, partner });
  }

  #provenPartner(refusal: Refusal): string | undefined {
    if ("pin" in refusal) return refusal.pin.partner;
    return refusal.kind === "not-pinned" ? partnerByKey(refusal.certificate, this.#pins) : undefined;
  }

  #isPinned(pin: Pin): boolean {
    return this.#pins.get(pin.fingerprint)?.partner === pin.partner;
  }

  /** Returns the number of open connections for one protocol. `partner` is `undefined` for all unknown clients. */
  #connectionsOf(partner: string | undefined, protocol: Protocol): number {
    return this.#counts.get(countKey(partner, protocol)) ?? 0;
  }

  /** Counts a connection until it closes. */
  #count(socket: TLSSocket, partner: string | undefined): void {
    const key = countKey(partner, socket.alpnProtocol);
    const change = (difference: number): void => {
      const count = (this.#counts.get(key) ?? 0) + difference;
      if (count > 0) this.#counts.set(key, count);
      else this.#counts.delete(key);
    };
    change(1);
    socket.once("close", () => change(-1));
  }

  #limitConnections(): void {
    const { limits, onCall } = this.#options;
    const partners = new Set([...this.#pins.values()].map((pin) => pin.partner)).size;
    const handshakesMax = HANDSHAKES_MAX + partners * HANDSHAKES_PER_PARTNER;
    this.#handshakes.countMax = handshakesMax;
    // Allow extra connections, because an evicted handshake still counts toward the limit until its socket has closed.
    this.#server.maxConnections = partners * limits.connectionsPerPartnerMax * (onCall ? 2 : 1) + 2 * handshakesMax;
  }
}

const countKey = (partner: string | undefined, protocol: Protocol): string => `${protocol} ${partner ?? ""}`;

const PROTOCOLS_SHOWN_MAX = 8;

/** Makes a string from an unknown client safe to log. */
const printable = (text: string): string => text.slice(0, 32).replace(/[^\x21-\x7e]/g, "?");

const tooManyConnections = (whose: string): ProtocolError =>
  new ProtocolError(
    "too_many_connections",
    `The connection limit for ${whose} has been reached. Idle connections will be closed automatically.`,
    {
      blame: "peer",
      retryable: true,
    },
  );

const shownFingerprint = (refusal: Refusal): string | undefined => {
  if ("pin" in refusal) return refusal.pin.fingerprint;
  return refusal.kind === "not-pinned" ? refusal.certificate.fingerprint256 : undefined;
};
