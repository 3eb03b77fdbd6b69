/** The transport that connects the runner to the peer. `@concordat/conformance/tls` provides an implementation. */
export interface Wire {
  /** The side that is outbound-only, if any. That side opens the connections for both directions. */
  readonly caller?: "runner" | "peer" | undefined;
  /**
   * Returns a new connection on which the peer is the supplier.
   *
   * @throws Unreachable if the TCP connection fails. For an outbound-only peer, it is thrown if the peer does not
   * connect, or if `options` are given.
   * @throws HandshakeRefused if the TLS handshake fails.
   */
  connect(options?: ConnectOptions): Promise<Connection>;
  /**
   * Returns the next connection on which the peer is the consumer, or `undefined` on timeout or if no such connection
   * is possible.
   */
  accept(timeoutMs: number): Promise<Connection | undefined>;
}

/** Options that make a connection deviate from the protocol's defaults. */
export interface ConnectOptions {
  /**
   * Connects without a certificate or with an unpinned one. By default, the runner uses the identity that the peer
   * pins.
   */
  readonly as?: "nobody" | "stranger";
  /** The ALPN protocols to offer. Defaults to `concordat/1`, and an empty list offers none. */
  readonly protocols?: readonly string[];
  /** The TLS session ticket from an earlier connection. */
  readonly ticket?: Uint8Array;
  /** Offers at most TLS 1.2. */
  readonly oldTls?: boolean;
}

/** A connection to the peer on which the runner can send arbitrary bytes. */
export interface Connection {
  readonly certificate: PeerCertificate;
  /** The application protocol that both sides agreed on. */
  readonly protocol?: string | undefined;
  /** A ticket to resume the session with, if the peer issued one. */
  readonly ticket: Uint8Array | undefined;
  /** Whether the peer accepted a ticket instead of a certificate. */
  readonly isResumed: boolean;
  /** Writes raw bytes, without adding a frame header. */
  write(bytes: Uint8Array): Promise<void>;
  /**
   * Returns the payload of the next frame, or `undefined` once the connection has closed. Throws `Silence` after
   * `timeoutMs`.
   */
  receive(timeoutMs?: number): Promise<Uint8Array | undefined>;
  /** Resolves once the connection is closed. */
  end(): Promise<void>;
}

/** The properties of the peer's certificate that the requirements check. */
export interface PeerCertificate {
  readonly isPinned: boolean;
  readonly isAuthority: boolean;
  readonly isSelfSigned: boolean;
  readonly isEd25519: boolean;
  readonly isValidNow: boolean;
  readonly hasAlternativeName: boolean;
}

/** Thrown when a TCP connection to the peer cannot be established. */
export class Unreachable extends Error {
  override readonly name = "Unreachable";
}

/** Thrown when the peer aborts the TLS handshake, or does not complete it in time. */
export class HandshakeRefused extends Error {
  override readonly name = "HandshakeRefused";
}

/** Thrown when the peer sends nothing within the timeout. */
export class Silence extends Error {
  override readonly name = "Silence";
}
